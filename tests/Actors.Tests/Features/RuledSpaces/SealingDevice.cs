using System.Diagnostics.CodeAnalysis;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Actors.Settings;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Space;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Tests.Sealers;

/// <summary>A device's state machine for one space with rules. The test is its driver: it fires the timers, and carries the entries.</summary>
internal sealed class SealingDevice
{
    private readonly SecretKey _identity;
    private readonly int _tipsMax;
    private readonly HashSet<ObjectTimer> _timers = [];
    private ObjectMachineSetup _setup;
    private object? _answer;
    private bool _owesProgress;

    private SealingDevice(SecretKey identity, int tipsMax, Entry? create)
    {
        (_identity, _tipsMax) = (identity, tipsMax);
        Create = create ?? Entry.Make(User.Seal(RuledPayloads.Create("seed", Rules)), Position.Empty);
        Restart();
        Machine.Create(new(Create), caller: null);
        Store();
    }

    public static SealingDevice Founder(int tipsMax = Limits.PrevEntryHashesMax) => new(SecretKey.Generate(SystemRandom.Instance), tipsMax, null);

    public MemoryJournal Journal { get; } = new();

    public ObjectMachine Machine { get; private set; }

    public DeviceUser User => new(Journal, _identity);

    public MemberKeys Keys => new(Journal, _identity);

    public string Key => _identity.KeyId.ToString();

    public string Person => User.GetOrCreate().Card.Person.KeyId.ToString();

    public MemberSecret Phrase => new(User.Secret!);

    public List<string> Warnings { get; } = [];

    /// <summary>The entries that the machine has passed on to its peers.</summary>
    public List<ContentHash> Announced { get; } = [];

    /// <summary>How often the machine has asked for a scan for attachments.</summary>
    public int RequestedScans { get; private set; }

    public DagLog Log => Machine.Local.Replica.Log;

    public Entry[] Entries => [.. Machine.Local.ReadLog(new(0, int.MaxValue)).Entries];

    public SealerStatus Sealer => Ask<SealerStatus>(new SealMessages.GetSealer());

    public IReadOnlyList<ContentHash> Contradicting => Ask<IReadOnlyList<ContentHash>>(new SpaceMessages.ContradictingSeals());

    /// <summary>The pairs of seals that have ever contradicted each other.</summary>
    public IReadOnlyList<(ContentHash, ContentHash)> Equivocations => Ask<IReadOnlyList<(ContentHash, ContentHash)>>(new SpaceMessages.Equivocations());

    private Entry Create { get; }

    public bool IsFinal(ContentHash entry) => Ask<Explanation>(new SpaceMessages.Explain(entry)).IsFinal;

    public bool IsLive(ContentHash entry) => Ask<Explanation>(new SpaceMessages.Explain(entry)).Verdict.IsLive;

    /// <summary>Adds a new person, whose device gets all entries.</summary>
    public SealingDevice Add(Right right = Right.Write)
    {
        var member = new SealingDevice(SecretKey.Generate(SystemRandom.Instance), _tipsMax, Create);
        Write(new MemberMessages.LetIn(member.User.GetOrCreate().Card, right));
        member.Receive(this);
        return member;
    }

    /// <summary>Returns a device with the same key and the entries so far, as a backup would restore it.</summary>
    public SealingDevice Backup()
    {
        var copy = new SealingDevice(_identity, _tipsMax, Create);
        copy.Receive(this);
        copy.Restart();
        return copy;
    }

    [MemberNotNull(nameof(Machine), nameof(_setup))]
    public void Restart(bool checksUpkeep = true)
    {
        _setup = new(NoForeignObjects.Instance, _identity, SystemRandom.Instance, () => TimeSpan.Zero)
        {
            OnAttachmentReferences = _ => RequestedScans++,
            WarnsOfContradictions = true,
        };
        Reload(checksUpkeep);
    }

    /// <summary>Loads the space again, as after a passivation.</summary>
    [MemberNotNull(nameof(Machine))]
    public void Reload(bool checksUpkeep = true)
    {
        var payloads = new PayloadStore(Create.Hash, Journal, 1 << 20);
        var replica = ReplicaStorage.Load(Create.Hash, Journal, payloads, TypeRegistry.BuiltIn, NoForeignObjects.Instance, SystemRandom.Instance);
        var local = new LocalObject(replica, payloads, _tipsMax) { DecryptionKey = _identity };
        local.Durable.AdvanceTo(replica.Log.Count);
        _timers.Clear();
        _owesProgress = false;
        Machine = new(local, _setup, CarryOut);
        if (checksUpkeep && Machine.MayNeedUpkeep) Machine.CheckUpkeep();
    }

    /// <summary>Writes a note, on the given version or the latest.</summary>
    public ContentHash Note(Position? on = null) => WriteUnchecked(NotePayload($"note {Log.Count}"), on);

    /// <summary>Writes a payload as a modified app would, without any of the writer's checks.</summary>
    public ContentHash WriteUnchecked(Literal.Map payload, Position? on = null)
    {
        var at = on is null ? Log.FrontierVersion : Log.TryVersion(on, out var version) ? version : throw new ArgumentException("unknown heads");
        var written = Machine.Local.Members!.Entries(payload, [], () => at).Single();
        var entry = Entry.Make(written, Log.PositionOf(at));
        Assert.Empty(Machine.Local.Judge([entry]).Refused);
        Store();
        return entry.Hash;
    }

    public ContentHash Write(IObjectCommand command) => Assert.IsType<ObjectProtocol.Applied>(Submit(new ObjectProtocol.Apply(command))).Entry;

    public string Refusal(IObjectCommand command) => Assert.IsType<ObjectProtocol.Refused>(Submit(new ObjectProtocol.Apply(command))).Why.Detail;

    public void Receive(SealingDevice from) => Receive(from.Entries);

    public void Receive(params Entry[] entries)
    {
        Machine.Judge(entries, from: "peer");
        Store();
    }

    /// <summary>Reports the progress of the sync, if the machine is waiting for it.</summary>
    public void Report(SyncProgress progress)
    {
        Fire(ObjectTimer.SyncPoll);
        if (!_owesProgress) return;
        _owesProgress = false;
        Machine.OnProgress(progress);
    }

    public void ReportSynced() => Report(new(Peers: 1, 0, 0, 0, IsUnderWay: false));

    /// <summary>Fires the timer for seals until the machine no longer arms it. Returns the number of entries that this has written.</summary>
    public int Idle()
    {
        int before = Log.Count;
        for (int round = 0; Fire(ObjectTimer.Seal); round++)
        {
            Assert.True(round < 10, "the device does not stop sealing");
            Store();
        }
        return Log.Count - before;
    }

    public bool Fire(ObjectTimer timer)
    {
        if (!_timers.Remove(timer)) return false;
        Machine.TimerFired(timer);
        return true;
    }

    public void Store()
    {
        if (Machine.Local.TakeUnstored() is not { Count: > 0 } batch) return;
        Journal.Append([new(Create.Hash, batch)]);
        Machine.Stored(batch);
    }

    public static Literal.Map NotePayload(string key) => SpacePayloads.Transact([], [("Notes", RuledPayloads.Put(key, Literal.Map.Empty))], isReviewed: false);

    private T Ask<T>(IObjectQuery query) => (T)Assert.IsType<ObjectProtocol.Answered>(Submit(new ObjectProtocol.Ask(query))).Value;

    private object? Submit(object request)
    {
        _answer = null;
        Machine.Submit(request, "app");
        Store();
        return _answer;
    }

    private void CarryOut(ObjectEffect effect)
    {
        switch (effect)
        {
            case ObjectEffect.Answer(_, var message): _answer = message; break;
            case ObjectEffect.ArmTimer(var timer, _): _timers.Add(timer); break;
            case ObjectEffect.Gossip(var judged, null): Announced.AddRange(judged.Admitted); break;
            case ObjectEffect.ReportProgress: _owesProgress = true; break;
            case ObjectEffect.Warn(var warning): Warnings.Add(warning); break;
        }
    }

    public const string Rules = """{ "maps": { "Notes": { "fields": {}, "add": {} }, "Loans": { "fields": { "by": "string" }, "add": {} } } }""";
}
