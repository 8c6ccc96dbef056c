using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>An owner's call to forget, which apps, pages and commands share. Source: docs/protocol/groups.md#forgetting.</summary>
internal static class GroupErasure
{
    /// <summary>Makes all nodes erase everything but the present items. It returns when this device and the sealer have done so.</summary>
    /// <param name="group">The group's object.</param>
    /// <param name="timeout">The longest wait.</param>
    /// <param name="cancel">Cancels the wait. The request stays queued.</param>
    /// <returns>Sentences about the copies that the call cannot reach.</returns>
    /// <exception cref="HhsException">This device is no owner's, the relay has no room, or the work is late. In the last case it goes on.</exception>
    public static async Task<IReadOnlyList<string>> ForgetAsync(ObjectHandle group, TimeSpan timeout, CancellationToken cancel)
    {
        var needed = await group.WithNotesAsync(notes => FindNeededElsewhereAsync(group, notes.Host, cancel)).ConfigureAwait(false);
        var wait = new GroupWait(group, new GroupMessages.Forget { NeededElsewhere = needed }) { Timeout = timeout };
        await wait.RunAsync(ticket: null, cancel).ConfigureAwait(false);
        return (await group.AskAsync<GroupMessages.Unreached>(new GroupMessages.GetUnreached(), null, cancel).ConfigureAwait(false)).Sentences;
    }

    /// <summary>Works like the other overload, and waits a minute.</summary>
    public static Task<IReadOnlyList<string>> ForgetAsync(ObjectHandle group, CancellationToken cancel) =>
        ForgetAsync(group, GroupWait.DefaultTimeout, cancel);

    // The relay may have the only copy of a large file, and another group, such as a copy of this one, may not have reached that relay.
    private static async Task<ContentHash[]> FindNeededElsewhereAsync(ObjectHandle group, IPersonHost host, CancellationToken cancel)
    {
        var others = await host.EnterStoreAsync(() => Task.FromResult(OtherGroupsWithFiles(host.Journal, group.Id))).ConfigureAwait(false);
        if (others.Count == 0) return [];
        var sealer = KeyId.Parse((await OwnGroups.StateAsync(group).ConfigureAwait(false)).Sealer);
        var query = new GroupAttachmentMessages.FindUnnamed(sealer);
        List<ContentHash> needed = [];
        foreach (var id in others) needed.AddRange(await new ObjectHandle(group.Host, id).AskAsync<ContentHash[]>(query, null, cancel).ConfigureAwait(false));
        return [.. needed];
    }

    private static List<ContentHash> OtherGroupsWithFiles(IJournal journal, ContentHash group)
    {
        var named = new LocalNames(journal).All.Select(name => name.Id).Distinct();
        return [.. named.Where(id => id != group && ReferenceMarkers.Has(journal, id) && StoredGroups.IsGroup(journal, id))];
    }
}
