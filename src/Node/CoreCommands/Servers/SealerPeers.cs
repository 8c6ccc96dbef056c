using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Node.Commands.Nodes;

/// <summary>Warns if <c>hhs serve</c> runs the sealer of a space without its relay, because given peers or trackers replace the remembered ones.</summary>
internal static class SealerPeers
{
    public static async Task WarnIfMissingAsync(HhsNode node, HhsSettings settings, Action<string> warn, CancellationToken cancel)
    {
        try
        {
            foreach (var (id, _) in node.Journal.SettingsById(StoreKeys.Invited).Take(CheckedObjects))
            {
                if (await FindMissingAsync(node, settings, id, cancel) is not { } peer) continue;
                warn($"this device is the sealer of the space {id}, but does not dial its peers. Nothing becomes final until one connects: add --peer {peer}");
            }
        }
        catch (Exception failure) when (failure is HhsException or JournalException or OperationCanceledException or ObjectDisposedException)
        {
            // A missing hint must not stop the node.
        }
    }

    private static async Task<string?> FindMissingAsync(HhsNode node, HhsSettings settings, ContentHash id, CancellationToken cancel)
    {
        if (!node.Journal.Contains(id, id) || new StoredInviters(node.Journal).Of(id) is not { } invitation) return null;
        var remembered = ObjectInvitations.PeersOf(invitation).ToList();
        if (remembered.Count == 0 || remembered.IntersectBy(settings.Peers.Select(peer => peer.KeyId), peer => peer.KeyId).Any()) return null;
        var space = await node.OpenAsync(id, cancel);
        return await space.FindSealerAsync(cancel) is { IsThisDevice: true } ? $"{remembered[0]}" : null;
    }

    private const int CheckedObjects = 64;   // Each check loads an object.
}
