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

/// <summary>One collection of an app's server at a device: the right in it, the keys that have signed, and which writes are saved.</summary>
internal sealed class ServerObject(string name, SecretKey device)
{
    private readonly List<SecretKey> _writers = [device];   // the last one signs; the server has retired the others
    private (object Of, IReadOnlyList<(Position, Position)> Runs) _rejected = (0, []);
    private (ContentHash Id, VoidedWrites Writes)? _voided;

    public string Name => name;

    /// <summary>The object; null until the server has given access once.</summary>
    public ContentHash? Id { get; set; }

    public string Kind { get; set; } = "";

    /// <summary>The server's last answer.</summary>
    public Access Access { get; set; }

    /// <summary>Entries that the server has shown to have.</summary>
    public Position Saved { get; set; } = Position.Empty;

    /// <summary>Rejected writes among the first so many entries are not shown any more.</summary>
    public int Dismissed { get; set; }

    /// <summary>Whether the server has answered on this connection.</summary>
    public bool IsAnswered { get; set; }

    public string? Trouble { get; set; }

    /// <summary>The state after the last look, without the connection.</summary>
    public SyncState? State { get; set; }

    /// <summary>Whether <see cref="State"/> rests on what the server has said on this connection.</summary>
    public bool IsStateCurrent { get; set; }

    /// <summary>Files that the server has confirmed, each with the server's count of restarts at that time.</summary>
    public Dictionary<ContentHash, int> SavedFiles { get; } = [];

    /// <summary>Files that only rejected writes name. They are reported with those writes, and do not count as unsaved.</summary>
    public IReadOnlySet<ContentHash> RejectedFiles { get; private set; } = new HashSet<ContentHash>();

    /// <summary>Whether this device has the right to write, or has had it.</summary>
    public bool MayHaveWritten => Access == Access.Write || _writers.Count > 1;

    public int Looks { get; set; }

    public SecretKey Writer => _writers[^1];

    /// <summary>Marks the state as that of an earlier connection, and discards the counts of files that are under way.</summary>
    public void OutdateState() => (IsStateCurrent, Looks) = (false, Looks + 1);

    public void RetireWriter() =>
        _writers.Add(SecretKey.FromSeed(new MemberSecret(device).Derive("writer", Encoding.UTF8.GetBytes($"{_writers.Count} {name}"))));

    public byte[] ToBytes() => Encoding.UTF8.GetBytes($"{Id} {Kind} {(int)Access} {_writers.Count} {Dismissed} {string.Join(' ', Saved)}");

    public static ServerObject Read(string name, SecretKey device, ReadOnlySpan<byte> bytes)
    {
        string[] parts = Encoding.UTF8.GetString(bytes).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var read = new ServerObject(name, device) { Id = ContentHash.Parse(parts[0]), Kind = parts[1], Access = (Access)int.Parse(parts[2], null) };
        while (read._writers.Count < int.Parse(parts[3], null)) read.RetireWriter();
        (read.Dismissed, read.Saved) = (int.Parse(parts[4], null), Position.Of([.. parts[5..].Select(tip => ContentHash.Parse(tip))]));
        return read;
    }

    /// <summary>Takes the frontier that the server has announced. After a lost disk, that is less than before.</summary>
    public void Heard(Position announced, DagLog log)
    {
        ContentHash[] tips = announced.All(log.Contains) ? [.. announced] : [.. announced.Concat(Saved).Where(log.Contains).Distinct()];
        if (log.TryVersion(Position.Of(tips), out var version)) Saved = log.PositionOf(log.MinimalCover(version));
    }

    /// <summary>The writes of other devices that a restored server has voided.</summary>
    public VoidedWrites Voided(IJournal journal)
    {
        var id = Id!.Value;
        if (_voided?.Id != id) _voided = (id, new(id, journal, author => _writers.Exists(key => $"{key.KeyId}" == author)));
        return _voided!.Value.Writes;
    }

    /// <summary>The state, without the connection and the files. Null while the object cannot be read yet.</summary>
    public SyncState? StateOf(LoopReplica replica, IJournal journal)
    {
        if (replica is not { IsHere: true, Object: GuardedObject target }) return null;
        var (log, now) = (target.Scope.Log, target.Scope.Log.FrontierVersion);
        if (target.CheckReadable(now) is not null) return null;
        var saved = log.TryVersion(Saved, out var version) && Saved.Count > 0 ? version : log.VersionOf(0);
        var (keys, counts) = (_writers.ConvertAll(key => $"{key.KeyId}"), target.Counts(now));
        int[] voided = target.Authority is null ? [] : Voided(journal).In(target.Authority);
        var of = (keys.Count, Access, Dismissed, target.Authority?.NamedAt(now), voided);
        if ((keys.Count > 1 || voided.Length > 0 || _rejected.Runs.Count > 0) && !of.Equals(_rejected.Of))
        {
            var isRejected = Enumerable.Range(0, log.Count).ToLookup(IsRejected);
            _rejected = (of, Runs(log, isRejected[true].Where(entry => entry >= Dismissed).Concat(voided).Order()));
            var files = FilesIn(isRejected[true]).ToHashSet();
            if (files.Count > 0) files.ExceptWith(FilesIn(isRejected[false]));
            RejectedFiles = files;
        }
        int unsaved = log.EntriesBetween(saved, now).Count(entry => (target.Authority is null || KeyOf(entry) >= 0) && !IsRejected(entry));
        // The answer of the server can come before the grant.
        bool isGranted = (bool)new WriterMessages.MayWrite(Writer.KeyId).Answer(target, now);
        return new(Access == Access.Write && !isGranted ? Access.Read : Access, SyncStatus.Offline, null, unsaved, _rejected.Runs);

        IEnumerable<ContentHash> FilesIn(IEnumerable<int> entries) =>
            entries.SelectMany(entry => log.PositionOf([entry])).SelectMany(hash => FilesOf(journal, replica.Id, hash));

        int KeyOf(int entry) => keys.IndexOf(target.Authority?.AuthorOf(entry) ?? "");

        // A removed user is not sent her revocation.
        bool IsRejected(int entry) => KeyOf(entry) is >= 0 and var key && key < keys.Count - 1
            && (counts?.Invoke(entry) == false || (Access == Access.None && !log.Includes(saved, entry)));
    }

    private static IEnumerable<ContentHash> FilesOf(IJournal journal, ContentHash id, ContentHash entry)
    {
        if (!journal.TryReadPayload(id, entry, out var bytes) || !LiteralReader.TryRead(bytes.Span, out var payload, out _)) return [];
        return Attachment.FindIn(payload).SelectMany(file => new[] { file, file.Preview }).OfType<Attachment>().Select(file => file.Id);
    }

    private static List<(Position Before, Position Version)> Runs(DagLog log, IEnumerable<int> entries)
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
