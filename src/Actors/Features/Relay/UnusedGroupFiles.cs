using System.Globalization;
using System.Text;
using Akka.Actor;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Drops the attachments that a hosted group has given up, unless another object on the relay names them.</summary>
/// <remarks>
/// A dropped attachment gets a tombstone, because a removed or absent member's device would upload it again.
/// A group removes the tombstone when a member names the file. Only the relay's actor calls this class, and one group is handled at a time.
/// </remarks>
/// <param name="setup">The relay's dependencies.</param>
/// <param name="book">The hosted objects.</param>
/// <param name="objects">The object registry.</param>
/// <param name="drop">Begins to drop a hosted object, unless it is being fetched.</param>
/// <param name="isDropping">Returns true until an object is deleted.</param>
internal sealed class UnusedGroupFiles(RelaySetup setup, RelayBook book, IActorRef objects, Action<ContentHash> drop, Predicate<ContentHash> isDropping)
{
    private readonly HashSet<ContentHash> _due = [];
    private readonly Dictionary<ContentHash, Scanned> _dropping = [];
    private ContentHash? _scanning;

    /// <summary>The result of a scan. <c>Unused</c> is the part of <c>Listed</c> that no object names, or null if an object has not answered.</summary>
    public sealed record Scanned(ContentHash Group, ContentHash[] Listed, ContentHash[]? Unused);

    public bool IsErased(ContentHash id) => Journal.TryGetSetting(StoreKeys.RelayErased + id, out _);

    /// <summary>Looks for a group's list. The result of its scan goes to <paramref name="relay"/>, which passes it to <see cref="OnScanned"/>.</summary>
    public void Check(ContentHash group, IActorRef relay)
    {
        if (group != _scanning && !_dropping.ContainsKey(group)) _due.Add(group);
        ScanNext(relay);
    }

    /// <summary>Repeats the work that a restart or a failure has left, and removes old tombstones.</summary>
    public void OnSweep(IActorRef relay)
    {
        DropUnused();
        foreach (var (key, _) in Journal.Settings(StoreKeys.RelayUnused))
        {
            if (ContentHash.TryParse(key.AsSpan(StoreKeys.RelayUnused.Length), out var group)) Check(group, relay);
        }
        foreach (var (key, text) in Journal.Settings(StoreKeys.RelayErased))
        {
            if (!long.TryParse(text.Span, CultureInfo.InvariantCulture, out long day) || Today - day > TombstoneDays) SaveTombstone(key, null);
        }
    }

    public void OnScanned(Scanned scanned, IActorRef relay)
    {
        _scanning = null;
        if (scanned.Unused is not null) _dropping[scanned.Group] = scanned;
        DropUnused();
        ScanNext(relay);
    }

    /// <summary>Goes on after a fetch or a drop has ended.</summary>
    public void DropUnused()
    {
        foreach (var (group, listed, unused) in _dropping.Values.ToList())
        {
            foreach (var id in unused!.Where(id => book.Find(id) is { Pieces: not null }))
            {
                SaveTombstone(StoreKeys.RelayErased + id, Today);
                drop(id);
            }

            // A forged reference can name any object. Only the first entry shows whether it is an attachment.
            if (unused!.Any(id => isDropping(id) || book.Find(id) is { Pieces: not null })) continue;
            _dropping.Remove(group);
            new GroupAttachmentNotes(Journal, group).Finish(StoreKeys.RelayUnused, listed);
        }
    }

    private IJournal Journal => setup.Journal;

    private long Today => (setup.Clock.GetUtcNow() - DateTimeOffset.UnixEpoch).Days;

    private void SaveTombstone(string key, long? day)
    {
        try
        {
            if (day is null) Journal.PutSetting(key, null);
            else Journal.PutSetting(key, Encoding.UTF8.GetBytes(day.Value.ToString(CultureInfo.InvariantCulture)));
        }
        catch (JournalException)   // A relay with a full store must still drop the attachment, which frees room.
        {
        }
    }

    private void ScanNext(IActorRef relay)
    {
        while (_scanning is null && _due.Count > 0)
        {
            var group = _due.First();
            _due.Remove(group);
            if (new GroupAttachmentNotes(Journal, group).Find(StoreKeys.RelayUnused) is not { } listed) continue;
            var unused = listed.Except(new AttachmentRecords(Journal).All().Select(own => own.Id)).ToHashSet();
            var users = ReferenceMarkers.MarkedObjects(Journal).Where(id => Journal.Contains(id, id)).Select(id => (id, StoredGroups.IsGroup(Journal, id)));
            FindUnusedAsync(unused, [.. users]).PipeTo(relay, success: ids => new Scanned(group, listed, ids), failure: _ => new Scanned(group, listed, null));
            _scanning = group;
        }
    }

    private async Task<ContentHash[]?> FindUnusedAsync(HashSet<ContentHash> unused, (ContentHash Id, bool IsGroup)[] users)
    {
        var query = new ObjectProtocol.Ask(new NamingMessages.GetNamed(null, [], InFull: false));
        foreach (var (id, isGroup) in users)
        {
            object answer = await objects.Ask(new ObjectsProtocol.ToObject(id, query), ReplyTimeout).ConfigureAwait(false);
            if (answer is ObjectProtocol.Answered(NamingMessages.Naming naming)) unused.ExceptWith(naming.Ids);
            else if (isGroup) return null;
        }
        return [.. unused];
    }

    private const int TombstoneDays = 400;
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(30);
}
