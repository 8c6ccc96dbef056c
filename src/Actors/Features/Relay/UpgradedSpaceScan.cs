using Akka.Actor;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Protocols.Relay;

namespace Hhs.Actors.Relay;

/// <summary>Finds the unused private objects that may be upgraded spaces, so that they expire on a relay which otherwise keeps everything.</summary>
/// <remarks>
/// A relay cannot read which space a group continues. So it takes each object that the group's founder owns, and that has all of its first members.
/// Only the relay's actor calls this class.
/// </remarks>
/// <param name="journal">The store.</param>
/// <param name="book">The hosted objects.</param>
/// <param name="objects">The object registry.</param>
/// <param name="timeout">The longest wait for one object. The next scan asks it again.</param>
internal sealed class UpgradedSpaceScan(IJournal journal, RelayBook book, IActorRef objects, TimeSpan timeout)
{
    private DateTimeOffset _scannedAt;
    private bool _isRunning;

    /// <summary>The result of a scan.</summary>
    public sealed record Found(HashSet<ContentHash> Spaces);

    /// <summary>Begins a scan about once a day. Its result goes to <paramref name="relay"/>, which passes it to <see cref="OnFound"/>.</summary>
    public void OnSweep(DateTimeOffset expiryTime, IActorRef relay)
    {
        if (_isRunning || (expiryTime - _scannedAt).Duration() <= book.RetentionGrace) return;
        _scannedAt = expiryTime;
        ContentHash[] unused = [.. DataIn(book.ExpiredObjects(expiryTime)).Where(IsPrivateData)];
        if (unused.Length == 0) return;
        _isRunning = true;
        _ = FindAsync([.. DataIn(book.Hosted).Where(id => StoredGroups.IsGroup(journal, id))], unused).PipeTo(relay, failure: _ => new Found([]));
    }

    public void OnFound(Found found) => (book.UpgradedSpaces, _isRunning) = (found.Spaces, false);

    private static IEnumerable<ContentHash> DataIn(IEnumerable<HostedObject> hosted) => hosted.Where(o => o is { Pieces: null, Bytes: > 0 }).Select(o => o.Id);

    private bool IsPrivateData(ContentHash id)
    {
        try
        {
            return PrivateObjects.IsPrivate(journal, id) && !PrivateObjects.IsHome(journal, id);
        }
        catch (JournalException damage) when (damage.Fault == JournalFault.DamagedRecord)
        {
            return false;
        }
    }

    // One object is asked at a time, because each query may load it.
    private async Task<Found> FindAsync(ContentHash[] groups, ContentHash[] unused)
    {
        List<string[]> upgrades = [];
        foreach (var group in groups)
        {
            if (await MembersOfAsync(group).ConfigureAwait(false) is { Migrants: [_, ..] migrants }) upgrades.Add(migrants);
        }
        HashSet<ContentHash> spaces = [];
        foreach (var id in upgrades.Count == 0 ? [] : unused)
        {
            var members = await MembersOfAsync(id).ConfigureAwait(false);
            if (members is not null && upgrades.Exists(migrants => SpaceUpgrades.HasMigrants(members, migrants))) spaces.Add(id);
        }
        return new(spaces);
    }

    private async Task<GetMemberNodes.Result?> MembersOfAsync(ContentHash id)
    {
        try
        {
            var query = new ObjectsProtocol.ToObject(id, new ObjectProtocol.Ask(new GetMemberNodes(null)));
            return await objects.Ask(query, timeout).ConfigureAwait(false) is ObjectProtocol.Answered(GetMemberNodes.Result result) ? result : null;
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }
}
