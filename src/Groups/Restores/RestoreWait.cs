using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Keeps a sealer that may have been restored from sealing, until the members' devices have brought its lost seals back.</summary>
/// <remarks>
/// The store begins the wait of all its groups, and a lost seal begins that of one group. It ends with its time, by the operator, by a later takeover,
/// or once no device is missing. The end is stored, because the sealer's next seal may open a link. Source: docs/protocol/groups.md#restores.
/// </remarks>
internal sealed class RestoreWait
{
    private readonly GroupLogs _logs;
    private readonly OwnKeys _own;
    private readonly ActiveDevices _active;
    private readonly GroupEnvironment _environment;
    private long _storeWaitId;   // The store's latest wait that this group has begun.
    private ContentHash _reign;   // The line's latest takeover before this step.
    private SealerWait? _wait;

    public RestoreWait(GroupLogs logs, OwnKeys own, ActiveDevices active, GroupEnvironment environment)
    {
        (_logs, _own, _active, _environment) = (logs, own, active, environment);
        _reign = Roster.Reigns[^1].Id;
        if (logs.Diary.Find(Note.OwnWait) is not { } note) return;
        var reader = new FieldReader(note);
        _storeWaitId = reader.Long();
        if (!reader.Flag()) return;
        _wait = new(reader.Long(), reader.Flag(), DateTimeOffset.FromUnixTimeSeconds(reader.Long()), TimeSpan.FromMilliseconds(reader.Long()));
    }

    /// <summary>True if this node is the sealer, and waits.</summary>
    public bool IsWaiting => _wait is not null && _own.IsSealer;

    /// <summary>True if another node is the sealer, and was waiting at the last contact.</summary>
    public bool WasToldOfWait => _logs.Diary.Find(Note.SealerWaits) is { } note && ContentHash.FromDigest(note.Span) == Roster.Reigns[^1].Id;

    /// <summary>The time after which the wait ends at the latest.</summary>
    public TimeSpan Left => IsWaiting ? Waits.Left(_wait!) : TimeSpan.Zero;

    /// <summary>The devices that have not shown their line, and the open links, by which a guest may have joined unseen.</summary>
    public IEnumerable<Reader> Missing => IsWaiting ? Unshown.Where(reader => _own.Find(reader.Key) is null) : [];

    /// <summary>Returns a test of a peer's keys: it gets no unsealed entry while a device that may have removed it has not shown its line.</summary>
    /// <remarks>Those are the devices of the managers and of the peer's own person. A sealing device never shows its line, because it has lost that.</remarks>
    public Predicate<List<KeyId>> FindWithheld()
    {
        if (!IsWaiting || !_wait!.IsLong || _logs.Entries.List.Count == 0) return _ => false;
        var people = Unshown.Where(reader => reader.Kind == ReaderKind.Device).Select(device => device.Person).ToHashSet();
        if (people.Any(person => Roster.RightOf(person) >= Right.Manage)) return _ => true;
        return keys => keys.Exists(key => Roster.FindReader(key) is { } device && people.Contains(device.Person));
    }

    /// <summary>Begins or ends the wait. Call it before sealing.</summary>
    /// <param name="peers">The connected peers. One has shown its line if this node has all its seals and blocks, or it is on another branch.</param>
    public void Advance(IEnumerable<(List<KeyId> Keys, bool IsChosenRelay, bool HasShownLine)> peers)
    {
        // The backup's own takeover can seem to be later, because its time is that of an owner's clock.
        bool isNewReign = _reign != Roster.Reigns[^1].Id;
        _reign = Roster.Reigns[^1].Id;
        if (!_own.IsSealer) return;
        if (_own.IsIn && !UsesRelay && peers.Any(peer => peer.IsChosenRelay)) _logs.Diary.Put(Note.UsesRelay, default, default);
        BeginStoreWait();
        if (_wait is null) return;
        var shown = peers.Where(peer => peer.HasShownLine).ToList();
        foreach (var key in shown.SelectMany(peer => peer.Keys).Where(key => Roster.FindReader(key) is { IsIn: true } reader && !IsShown(reader)))
            _logs.Diary.Put(Note.ShownLine, key.Hash, default);
        if (AwaitsRelay && shown.Exists(peer => peer.IsChosenRelay)) _logs.Diary.Put(Note.ShownLine, default, default);

        var left = Left;
        if (left == TimeSpan.Zero || (isNewReign && HasLaterTakeover(_wait)) || (!Missing.Any() && !IsAlone && !AwaitsRelay)) Begin(null);

        // A timer keeps the group loaded, so an idle group sets none.
        else if (peers.Any() || _logs.Entries.List.Count + _logs.Requests.List.Count > 0)
            _environment.HasCome(_environment.Elapsed() + (left < SleepMax ? left : SleepMax));
    }

    /// <summary>Ends the wait on the user's word. A device with lost seals that comes later is then on another branch.</summary>
    public void Resume()
    {
        if (IsWaiting) Begin(null);
    }

    /// <summary>Handles a peer's seal that this node has signed, and that has extended its line. Only a restore loses one.</summary>
    public void OnLostSeal()
    {
        BeginStoreWait();
        if (Waits.Proved is var proved && Waits.Left(proved) > TimeSpan.Zero && proved != _wait) Save(Longer(proved));
    }

    /// <summary>Notes the sealer's word, so that a device can also explain the wait while it is offline.</summary>
    public void OnSealerStatus(bool isWaiting)
    {
        if (!isWaiting) _logs.Diary.Remove(Note.SealerWaits);
        else if (!WasToldOfWait) _logs.Diary.Put(Note.SealerWaits, default, Roster.Reigns[^1].Id.ToBytes());
    }

    private Roster Roster => _logs.Roster;

    private SealerWaits Waits => _environment.Waits;

    private bool IsShown(Reader reader) => reader.IsIn && _logs.Diary.Has(Note.ShownLine, reader.Key.Hash);

    private IEnumerable<Reader> Unshown => Roster.Readers.Where(IsUnshown).Except(PaperDevices.FindIn(Roster, IsShown, _active));

    // A sealing device may have admitted guests since its backup, and only another device can tell. A group without seals is new.
    private bool IsAlone => _own.IsIn && Roster.Head.Number > 0 && !Roster.Readers.Any(IsShown);

    private bool UsesRelay => _logs.Diary.Has(Note.UsesRelay);

    // Only its relay may have the last seals of a sealing device. Any chosen one will do, because a relay can be replaced.
    private bool AwaitsRelay => UsesRelay && !_logs.Diary.Has(Note.ShownLine);

    private bool IsUnshown(Reader reader) => reader.Kind switch
    {
        ReaderKind.Device => !IsShown(reader),
        ReaderKind.Link => reader is { IsOpen: true, UsesLeft: > 0 },
        _ => false,
    };

    private bool HasLaterTakeover(SealerWait wait) => Roster.Reigns is [_, .., var takeover] && takeover.Time >= wait.StartedAt.ToUnixTimeSeconds();

    private void BeginStoreWait()
    {
        if (Waits.Current is not { } current || current.Id == _storeWaitId) return;
        _storeWaitId = current.Id;
        Begin(Longer(current));
    }

    // A crash must not shorten the wait that a lost seal has begun.
    private SealerWait Longer(SealerWait next) =>
        _wait is { } former && Waits.Left(former) > Waits.Left(next) ? next with { IsLong = former.IsLong || next.IsLong, EndsAt = former.EndsAt } : next;

    private void Begin(SealerWait? wait)
    {
        foreach (var (device, _) in _logs.Diary.All(Note.ShownLine)) _logs.Diary.Remove(Note.ShownLine, device);
        Save(wait);
    }

    private void Save(SealerWait? wait)
    {
        _wait = wait;
        var writer = new FieldWriter().Long(_storeWaitId).Flag(wait is not null);
        if (wait is var (id, isLong, startedAt, endsAt))
            writer.Long(id).Flag(isLong).Long(Math.Max(0, startedAt.ToUnixTimeSeconds())).Long((long)endsAt.TotalMilliseconds);
        _logs.Diary.Put(Note.OwnWait, default, writer.ToArray());
    }

    // A timer does not run while a device sleeps.
    private static readonly TimeSpan SleepMax = TimeSpan.FromHours(1);
}
