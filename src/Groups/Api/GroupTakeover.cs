using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>The calls by which a user ends a group's troubles: a lost sealer, doubts, and a false base. Apps, pages and commands share them.</summary>
internal static class GroupTakeover
{
    /// <summary>Makes a node the sealer, and returns when a guest needs only that node. The call can be repeated.</summary>
    /// <param name="group">The group.</param>
    /// <param name="sealer">The node's address or key id, or null for this device.</param>
    /// <param name="words">An owner's recovery phrase, or null for the stored one.</param>
    /// <param name="cancel">Cancels the wait. A takeover that is written stays.</param>
    /// <exception cref="HhsException">The phrase is not an owner's, or the new sealer has not sealed a base within a minute.</exception>
    public static async Task TakeOverAsync(ObjectHandle group, string? sealer, string? words, CancellationToken cancel)
    {
        var choice = sealer is null ? null : SealerChoice.Parse(sealer);
        var command = new GroupMessages.TakeOver(choice?.Key.ToString()) { By = words is null ? null : new GroupHandle(group).ReadPhrase(words) };

        // A takeover undoes all that this device has not read, and other members may have brought that to the new sealer already.
        await group.ApplyAsync(new GroupMessages.ShowPhrase { By = command.By }, cancel).ConfigureAwait(false);
        await CatchUpAsync(group, cancel).ConfigureAwait(false);
        if (choice?.Address is { } address)
        {
            // A refused call must not leave a peer that gets the group.
            await group.ApplyAsync(command with { OnlyChecks = true }, cancel).ConfigureAwait(false);
            await ConnectAsync(group, address, cancel).ConfigureAwait(false);
        }
        await new GroupWait(group, command).RunAsync(ticket: null, cancel).ConfigureAwait(false);
    }

    /// <summary>Ends the doubts that the user has seen as <see cref="GroupTrouble.Doubts"/>. Other ids are ignored.</summary>
    public static Task EndDoubtsAsync(ObjectHandle group, IEnumerable<string> seen, CancellationToken cancel) =>
        group.ApplyAsync(new GroupMessages.EndDoubts([.. seen]), cancel);

    /// <summary>Replaces contested items by a manager's newest. With <paramref name="lose"/>, an apart device follows the sealer.</summary>
    /// <exception cref="HhsException">No manager has published other items, or no peer has sent them within a minute.</exception>
    public static async Task LoadNewestBaseAsync(ObjectHandle group, bool lose, CancellationToken cancel)
    {
        await CatchUpAsync(group, cancel).ConfigureAwait(false);
        await new GroupWait(group, new GroupMessages.LoadNewestBase(lose)).RunAsync(ticket: null, cancel).ConfigureAwait(false);
    }

    private static Task CatchUpAsync(ObjectHandle group, CancellationToken cancel) =>
        group.Host.Scope.RunAsync(stop => group.Host.Notes.CatchUpAsync(group.Id, stop), cancel);

    // Like an inviter, the sealer is then dialled whenever the group is opened.
    private static async Task ConnectAsync(ObjectHandle group, PeerAddress sealer, CancellationToken cancel)
    {
        var timeout = await group.WithNotesAsync(notes => RememberAsync((IDeviceHost)notes.Host)).ConfigureAwait(false);
        var download = new SyncWait(SyncGoal.WeHaveTheirs) { Keys = [sealer.KeyId], Timeout = timeout, TimeoutWithoutPeers = PersonHome.PeerJoinTimeout };
        if (timeout > TimeSpan.Zero) await download.WaitAsync(group, cancel).ConfigureAwait(false);

        // Returns the time for which the download may run.
        async Task<TimeSpan> RememberAsync(IDeviceHost host)
        {
            if (sealer.KeyId == host.Identity.KeyId.Hash) return TimeSpan.Zero;
            await host.WithStoreAsync(() =>
            {
                var inviters = new StoredInviters(host.Journal);
                inviters.Add(group.Id, GroupType.Id, [sealer], [], sealer.KeyId);
                if (inviters.Of(group.Id) is { } stored) host.DialInviters(stored, isNew: true);
            }, cancel).ConfigureAwait(false);
            return host.PeerTimeout;
        }
    }
}
