using Hhs.Actors.Tests.Samples;
using Hhs.Loop;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Calls;

public sealed class NewTypeTests
{
    [Fact]
    public async Task A_page_uses_a_custom_data_type_through_its_description_alone()
    {
        await using var tab = new LoopPeer(new MemoryJournal(), _ => throw new IOException("nobody is there"), types: TypeRegistry.BuiltIn.With(new ScoresType()));
        var made = (Literal.Map)await CallTable.InvokeAsync(tab, "peer.named", Literal.Map.Of(("type", "scores"), ("name", "chess")));
        Assert.Equal("scores", made.Text("type"));
        foreach (int score in (int[])[1200, 1450]) await RandomCalls.DoAsync(tab, made["id"]!, "object.do", $$"""{"what":"report","with":[{{score}}]}""");
        Assert.Equal("[1450,1200]", await RandomCalls.DoAsync(tab, made["id"]!, "object.value", "{}"));
        Assert.Equal("InvalidOperation", await RandomCalls.DoAsync(tab, made["id"]!, "object.do", """{"what":"report","with":["many"]}"""));

        var space = ((Literal.Map)await CallTable.InvokeAsync(tab, "peer.named", Literal.Map.Of(("type", "space"), ("name", "club"))))["id"]!;
        await RandomCalls.DoAsync(tab, space, "space.add", """{"name":"chess","type":"scores"}""");
        await RandomCalls.DoAsync(tab, space, "space.transact", """{"do":[["chess","report",1200]]}""");
        Assert.Contains("""
            "type":"scores","value":[1200]
            """.Trim(), await RandomCalls.DoAsync(tab, space, "space.all", "{}"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("caps")]
    [InlineData("capabilities")]
    public async Task The_permissions_type_can_be_created_as_caps_or_as_capabilities(string name)
    {
        await using var tab = new LoopPeer(new MemoryJournal(), _ => throw new IOException("nobody is there"));
        Assert.Equal("capabilities", ((Literal.Map)await CallTable.InvokeAsync(tab, "peer.create", Literal.Map.Of(("type", name)))).Text("type"));
    }
}
