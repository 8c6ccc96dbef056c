using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Calls;

/// <summary>The option <c>requires</c>, as a page gives it.</summary>
public sealed class RequiresCallsTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Requiring_a_permission_for_all_operations_covers_each_operation_and_invalid_requirements_are_refused()
    {
        await using var tab = new LoopPeer(new MemoryJournal(), _ => throw new IOException("nobody is there"));
        string team = await CreateAsync(("type", "capabilities"), ("capabilities", new Literal.Array("write")));
        string text = await CreateAsync(("type", "text"), ("governedBy", team), ("requires", Literal.Map.Of(("all", "write"))));
        var create = (Literal.Map)(await (await tab.FollowAsync(ContentHash.Parse(text))).LogAsync().FirstAsync()).Payload;
        Assert.Equal(Literal.Map.Of(("insert", "write"), ("delete", "write")), create["capRequirements"]);

        await RefusedAsync("Its operations are insert, delete", ("type", "text"), ("governedBy", team), ("requires", Literal.Map.Of(("edit", "write"))));
        await RefusedAsync("needs 'governedBy'", ("type", "text"), ("requires", Literal.Map.Of(("all", "write"))));

        async Task<string> CreateAsync(params (string, Literal)[] options) =>
            ((Literal.Map)await CallTable.InvokeAsync(tab, "peer.create", Literal.Map.Of(options))).Text("id")!;

        async Task RefusedAsync(string says, params (string, Literal)[] options) =>
            Assert.Contains(says, (await Assert.ThrowsAsync<HhsException>(() => CreateAsync(options))).Message, StringComparison.Ordinal);
    }
}
