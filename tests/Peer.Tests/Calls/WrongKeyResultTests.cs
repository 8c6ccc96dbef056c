using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Calls;

/// <summary>Calls of a page that get a wrong key: they say what came of it.</summary>
public sealed class WrongKeyResultTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Revoking_a_permission_is_refused_for_the_creator_and_for_a_key_unknown_to_the_permissions_object()
    {
        await using var tab = new LoopPeer(new MemoryJournal(), _ => throw new IOException("nobody is there"));
        var making = Literal.Map.Of(("type", "capabilities"), ("capabilities", new Literal.Array("write")));
        var team = (Literal.Map)await CallTable.InvokeAsync(tab, "peer.create", making);
        foreach (var (key, why) in ((string, string)[])[(tab.Identity.KeyId.ToString(), "is a creator"), ($"{new string('A', 43)}=", "is not enrolled")])
        {
            var revoking = Literal.Map.Of(("id", team["id"]!), ("key", key), ("capability", "write"));
            var refused = await Assert.ThrowsAsync<HhsException>(() => CallTable.InvokeAsync(tab, "capabilities.revoke", revoking));
            Assert.Contains(why, refused.Message, StringComparison.Ordinal);
        }
    }
}
