using System.Reflection;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Patches;

/// <summary>A replacement inserts and deletes. It is written whole and once, or not at all.</summary>
public sealed class EditRightsTests : IAsyncLifetime
{
    private HhsNode _node = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => _node = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Theory(Timeout = Hang.Test)]
    [InlineData("never")]
    [InlineData("granted since")]
    [InlineData("revoked since")]
    [InlineData("revoked since, and a restore")]
    public async Task A_text_replacement_is_written_only_if_its_author_currently_has_the_delete_permission(string right)
    {
        await using var bob = await HhsNode.StartAsync(new HhsSettings { Peers = [_node.Address()] });
        var caps = await _node.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = ["creator"], ["erase"] = ["creator"] });
        bool isGranted = right is "granted since", isRevoked = right.StartsWith("revoked", StringComparison.Ordinal);
        await caps.AddIdentityAsync(bob.PublicKey);
        await caps.GrantAsync(bob.KeyId, "write");
        if (isRevoked) await caps.GrantAsync(bob.KeyId, "erase");
        var text = await _node.Objects.CreateAsync<TextHandle>(authority: caps.Require(("insert", "write"), ("delete", "erase")));
        await text.Object.AdvanceReferenceAsync();
        await text.InsertAsync(0, "old");
        var old = await VersionOf(text);
        var shown = (await text.EditAsync(old, [new(0, 3, "new")], cancel: Cancel)).Written;
        if (isGranted) await caps.GrantAsync(bob.KeyId, "erase");
        if (isRevoked) await caps.RevokeAsync(bob.KeyId, "erase");
        if (isGranted || isRevoked) await text.Object.AdvanceReferenceAsync();
        var copy = await bob.FollowAsync<TextHandle>(text.Id);
        await copy.Object.WhenHereAsync(Cancel);
        await Eventually.Holds(async () => (await VersionOf(copy)).Equals(await VersionOf(text)), "Bob has all");

        Task replaced = right.EndsWith("restore", StringComparison.Ordinal)
            ? copy.Object.At(shown).RestoreAsync(old) : copy.EditAsync(shown, [new(0, 3, "mine")], cancel: Cancel);
        if (isGranted) await replaced;
        else Assert.Contains("'erase'", (await Assert.ThrowsAsync<HhsException>(() => replaced)).Message, StringComparison.Ordinal);
        await copy.InsertAsync(0, ">");   // so all before it is durable
        Assert.Equal(isGranted ? ">mine" : ">new", await copy.TextAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_edit_that_is_refused_after_a_partial_write_is_not_retried()
    {
        var caps = await _node.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = ["creator"] });
        var text = await _node.Objects.CreateAsync<TextHandle>(authority: caps.Require(("insert", "write")));
        var shown = await VersionOf(text);
        await text.Object.AdvanceReferenceAsync();   // a later version with the same text
        var host = DispatchProxy.Create<IObjectHost, HalfWritingHost>();
        var half = (HalfWritingHost)(object)host;
        half.Real = text.Object;

        await Assert.ThrowsAsync<HhsException>(() => new TextHandle(new(host, text.Id)).EditAsync(shown, [new(0, 0, "once")], cancel: Cancel));
        Assert.Equal(1, half.Writes);
    }

    private static async Task<Position> VersionOf(TextHandle text) => (await text.Object.StatusAsync()).Frontier;

    /// <summary>Refuses each write behind an entry that is not durable yet, so that no answer shows it.</summary>
    public class HalfWritingHost : DispatchProxy
    {
        internal ObjectHandle Real { get; set; } = null!;

        internal int Writes { get; private set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            if (args is not [_, ObjectProtocol.ApplyAll, _]) return targetMethod?.Invoke(Real.Host, args);
            Writes++;
            throw new HhsException(new(RejectCode.InvalidOperation, "the second operation is refused")) { Written = [Real.Id] };
        }
    }
}
