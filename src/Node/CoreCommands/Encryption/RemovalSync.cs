using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>Syncs with peers before and after a member is removed or an invitation is revoked (<c>hhs members OBJECT remove</c> and <c>close</c>).</summary>
/// <remarks>
/// A removal invalidates all changes of the removed user that this device has not yet received, because they could have been written after
/// the removal. The first sync therefore downloads the latest changes.
/// A group loses nothing that way, but needs its sealer for each change.
/// The second sync sends the removal at once, because other members keep encrypting for the removed user until they receive it.
/// </remarks>
internal sealed class RemovalSync : IAsyncDisposable
{
    private readonly Report _report;
    private readonly HhsNode _node;
    private readonly bool _wasSynced;

    private RemovalSync(Report report, HhsNode node, ObjectHandle handle, bool wasSynced) =>
        (_report, _node, Object, _wasSynced) = (report, node, handle, wasSynced);

    /// <summary>Gets the object, including the changes that were downloaded from its peers.</summary>
    public ObjectHandle Object { get; }

    /// <summary>Gets the editor of the object's members. In a group, it waits for a seal only as long as one can be expected.</summary>
    public MembershipEditor Editor => new(Object) { SealTimeout = SealTimeout ?? default, IsUnsynced = !_wasSynced };

    public HhsNode Node => _node;

    /// <summary>Gets the time that a seal may take, or null if the object is no group.</summary>
    public TimeSpan? SealTimeout { get; private init; }

    /// <summary>Starts a node, and waits until it has the latest changes from the object's peers.</summary>
    /// <param name="context">The command's context.</param>
    /// <param name="target">The object's name or id, as the user typed it.</param>
    /// <param name="peers">The addresses of peers to use in addition to those that the object was synced with.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public static async Task<RemovalSync> BeginAsync(CommandContext context, string target, string[] peers, CancellationToken cancel)
    {
        if (!context.HasStore) throw CommandException.NotFound($"there is no store in {context.DataDirectory}: give another --data");
        if (ObjectCommand.IsGroup(context, target))
        {
            var contact = await SealerContact.StartAsync(context, target, peers, cancel);
            return new(context.Report, contact.Node, contact.Group, wasSynced: true) { SealTimeout = contact.SealTimeout };
        }
        var node = await KnownPeers.StartAsync(context, journal => [new ObjectNames(journal).Resolve(target)], peers, cancel);
        try
        {
            var handle = await ObjectCommand.OpenAsync(new(node.Borrow(), node.Identity), target, null);
            if ((await node.Peers.ListAsync(cancel)).Count > 0) await node.PrivateIndex.Home.WaitForObjectAsync(handle, context.Settings.Objects.FetchTimeout);
            return new(context.Report, node, handle, await handle.ProgressAsync(cancel) is { Peers: > 0, Behind: 0 });
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    /// <summary>
    /// Sends the object, with the new removal of a member or an invitation, to its peers.
    /// Warns if no peer could be reached, either now or before the removal.
    /// </summary>
    /// <param name="offlineConsequence">The text that tells the user what may be lost, if no peer could be reached before the removal.</param>
    public async Task EndAsync(string offlineConsequence)
    {
        var unconfirmed = await KnownPeers.SendToPeersAsync(_node, [Object.Id]);
        if (SealTimeout is not null) return;   // The change is sealed, and so it is final.
        if (!_wasSynced) _report.Warn($"no peer could be asked first, so {offlineConsequence}");
        if (unconfirmed.Count > 0) _report.Warn("no peer has this change yet: it takes effect for the others once this device has synced with them");
    }

    public ValueTask DisposeAsync() => _node.DisposeAsync();
}
