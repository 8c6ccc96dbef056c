using System.Text;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Sealed;
using Hhs.Peer.Objects;

namespace Hhs.Peer.Login;

/// <summary>
/// The device's state for one collection of an app's server: the user's access, the signing keys, and the writes that the server has saved.
/// </summary>
internal sealed class ServerCollection(string name, SecretKey deviceKey)
{
    // This device's signing keys for the collection, oldest first. The last key signs new writes. The server no longer accepts the earlier keys.
    private readonly List<SecretKey> _writers = [deviceKey];
    private (object Of, IReadOnlyList<(Position, Position)> Runs) _rejected = (0, []);
    private (ContentHash Id, VoidedWrites Writes)? _voided;

    public string Name => name;

    /// <summary>The id of the object; null until the server has granted access for the first time.</summary>
    public ContentHash? Id { get; set; }

    public string Kind { get; set; } = "";

    /// <summary>The user's access, according to the server's last answer.</summary>
    public Access Access { get; set; }

    /// <summary>The version that the server is known to have stored.</summary>
    public Position Saved { get; set; } = Position.Empty;

    /// <summary>
    /// The length of the collection's log when the user last dismissed the rejected writes. Rejected writes before this log index are no longer reported.
    /// </summary>
    public int DismissedUpTo { get; set; }

    /// <summary>Whether the server has answered the request for this collection on the current connection.</summary>
    public bool IsAnswered { get; set; }

    public string? Error { get; set; }

    /// <summary>The last computed sync state, without the connection status; null before the first computation.</summary>
    public SyncState? State { get; set; }

    /// <summary>Whether <see cref="State"/> is based on the server's answers on the current connection.</summary>
    public bool IsStateCurrent { get; set; }

    /// <summary>
    /// The attachments that the server has confirmed storing.
    /// The value says when: it is this device's count of server restarts at the time of the confirmation.
    /// </summary>
    public Dictionary<ContentHash, int> SavedFiles { get; } = [];

    /// <summary>
    /// The attachments that are referenced only by writes that the server has rejected.
    /// Such files are not counted as unsaved, because the rejected writes are already reported to the user.
    /// </summary>
    public IReadOnlySet<ContentHash> RejectedFiles { get; private set; } = new HashSet<ContentHash>();

    /// <summary>Whether this device has write access now, or had it earlier.</summary>
    public bool MayHaveWritten => Access == Access.Write || _writers.Count > 1;

    public int RefreshCount { get; set; }

    public SecretKey Writer => _writers[^1];

    /// <summary>
    /// Marks the sync state as outdated, because a new connection has started.
    /// Any count of unsaved attachments that is still running will have its result discarded.
    /// </summary>
    public void OutdateState() => (IsStateCurrent, RefreshCount) = (false, RefreshCount + 1);

    public void RetireWriter() =>
        _writers.Add(SecretKey.FromSeed(new MemberSecret(deviceKey).Derive("writer", Encoding.UTF8.GetBytes($"{_writers.Count} {name}"))));

    public byte[] ToBytes() => Encoding.UTF8.GetBytes($"{Id} {Kind} {(int)Access} {_writers.Count} {DismissedUpTo} {string.Join(' ', Saved)}");

    public static ServerCollection Read(string name, SecretKey deviceKey, ReadOnlySpan<byte> bytes)
    {
        string[] parts = Encoding.UTF8.GetString(bytes).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var collection = new ServerCollection(name, deviceKey) { Id = ContentHash.Parse(parts[0]),
            Kind = parts[1], Access = (Access)int.Parse(parts[2], null) };
        while (collection._writers.Count < int.Parse(parts[3], null)) collection.RetireWriter();
        (collection.DismissedUpTo, collection.Saved) = (int.Parse(parts[4], null), Position.Of([.. parts[5..].Select(tip => ContentHash.Parse(tip))]));
        return collection;
    }

    /// <summary>Updates <see cref="Saved"/> from the heads that the server has announced. The version can move back if the server has lost data.</summary>
    public void UpdateSaved(Position announced, DagLog log)
    {
        ContentHash[] tips = announced.All(log.Contains) ? [.. announced] : [.. announced.Concat(Saved).Where(log.Contains).Distinct()];
        if (log.TryVersion(Position.Of(tips), out var version)) Saved = log.PositionOf(log.MinimalCover(version));
    }

    /// <summary>
    /// Returns the helper that finds voided writes. A write of another device is voided if it first took effect here, and is now ignored.
    /// This can happen after the server was restored from a backup.
    /// </summary>
    public VoidedWrites GetVoidedWrites(IJournal journal)
    {
        var id = Id!.Value;
        if (_voided?.Id != id) _voided = (id, new(id, journal, author => _writers.Exists(key => $"{key.KeyId}" == author)));
        return _voided!.Value.Writes;
    }

    /// <summary>Computes the sync state, without the connection status and the attachments. Returns null while the object cannot be read yet.</summary>
    public SyncState? ComputeState(ObjectDriver replica, IJournal journal)
    {
        if (replica is not { IsStored: true, Object: GuardedObject target }) return null;
        var (log, now) = (target.Scope.Log, target.Scope.Log.FrontierVersion);
        if (target.CheckReadable(now) is not null) return null;
        var saved = log.TryVersion(Saved, out var version) && Saved.Count > 0 ? version : log.VersionOf(0);
        var (keys, counts) = (_writers.ConvertAll(key => $"{key.KeyId}"), target.Counts(now));
        int[] voided = target.Authority is null ? [] : GetVoidedWrites(journal).Find(target.Authority);
        var cacheKey = (keys.Count, Access, DismissedUpTo, target.Authority?.NamedAt(now), voided);
        if ((keys.Count > 1 || voided.Length > 0 || _rejected.Runs.Count > 0) && !cacheKey.Equals(_rejected.Of))
        {
            var isRejected = Enumerable.Range(0, log.Count).ToLookup(IsRejected);
            _rejected = (cacheKey, ToRanges(log, isRejected[true].Where(entry => entry >= DismissedUpTo).Concat(voided).Order()));
            var files = FilesIn(isRejected[true]).ToHashSet();
            if (files.Count > 0) files.ExceptWith(FilesIn(isRejected[false]));
            RejectedFiles = files;
        }
        int unsaved = log.EntriesBetween(saved, now).Count(entry => (target.Authority is null || KeyOf(entry) >= 0) && !IsRejected(entry));
        // Check that the local log also grants write permission.
        // The server can report write access before the granting log entry has arrived, and until then the access is shown as read-only.
        bool isGranted = (bool)new WriterMessages.MayWrite(Writer.KeyId).Answer(target, now);
        return new(Access == Access.Write && !isGranted ? Access.Read : Access, SyncStatus.Offline, null, unsaved, _rejected.Runs);

        IEnumerable<ContentHash> FilesIn(IEnumerable<int> entries) =>
            entries.SelectMany(entry => log.PositionOf([entry])).SelectMany(hash => FilesOf(journal, replica.Id, hash));

        int KeyOf(int entry) => keys.IndexOf(target.Authority?.AuthorOf(entry) ?? "");

        // Only a write with one of this device's former keys can be rejected.
        // Normally the collection's permissions show whether the write is ignored.
        // But a user without any access never receives the entry that revoked the key.
        // For that user, every such write counts as rejected unless the server has saved it.
        bool IsRejected(int entry) => KeyOf(entry) is >= 0 and var key && key < keys.Count - 1
            && (counts?.Invoke(entry) == false || (Access == Access.None && !log.Includes(saved, entry)));
    }

    private static IEnumerable<ContentHash> FilesOf(IJournal journal, ContentHash id, ContentHash entry)
    {
        if (!journal.TryReadPayload(id, entry, out var bytes) || !LiteralReader.TryRead(bytes.Span, out var payload, out _)) return [];
        return Attachment.FindIn(payload).SelectMany(file => new[] { file, file.Preview }).OfType<Attachment>().Select(file => file.Id);
    }

    private static List<(Position Before, Position Version)> ToRanges(DagLog log, IEnumerable<int> entries)
    {
        var runs = new List<(Position Before, Position Version)>();
        foreach (int entry in entries)
        {
            var (before, version) = (log.PositionOf(log.PrevOf(entry)), log.PositionOf([entry]));
            if (runs is [.., var last] && last.Version.Equals(before)) runs[^1] = (last.Before, version);
            else runs.Add((before, version));
        }
        return runs;
    }
}
