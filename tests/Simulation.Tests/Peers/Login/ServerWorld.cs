using Hhs.Actors.Collections;
using Hhs.Hosting;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>An app's server, its users' devices and the connections between them, on one virtual clock and one thread.</summary>
internal sealed class ServerWorld
{
    private readonly List<Wire> _wires = [];

    public ServerWorld(Plan plan)
    {
        Clock = new(plan.Seed) { AfterEach = RunQueuedWork };
        (Kind, IsChecked) = (plan.Guarded, plan.Open == ServerPlan.WithRules);
        RestoresServer = plan.Steps.Any(ServerPlan.RestoresServer);
        Workload = Workload.Of(Kind);
        Rules = new(this);
        Server = new(this);
        HasSeveralDevices = plan.Seed >= Plan.FirstWithSeveralDevices;
        Devices = [.. UsersOfDevices(plan).Select((user, number) => new SimulatedDevice(this, $"d{number}", user))];
        Forger = plan.Has(ServerSteps.Forge) ? new(this) : null;
        Options.RecoveryTimeout = plan.Has(RestoreSteps.LateDevice) ? RecoveryCheck.ShortTimeout : RecoveryCheck.LongTimeout;
        if (plan.Has(RestoreSteps.AbsentDevice)) Options.RecoveryWriteTimeout = RecoveryCheck.WriteTimeout;
        if (HasSeveralDevices) SetUpUsers(plan);
        Visitor = plan.Has(RightsSteps.Visit) ? new(this, "visitor", Devices[0].User) { IsOffline = true } : null;
        Tester = plan.Has(ServerCopy.Step) ? new(this, "tester", new("tester")) { IsOffline = plan.Seed % 7 == 0 } : null;
        Copy = new(this, plan);
        Processes = [Server, .. Devices, .. new[] { Forger, Visitor, Tester }.OfType<SimulatedDevice>()];
    }

    public World Clock { get; }

    public Random Random => Clock.Random;

    /// <summary>The kind of the collection, such as "map".</summary>
    public string Kind { get; }

    /// <summary>True if the app has rules for the collection.</summary>
    public bool IsChecked { get; }

    /// <summary>True if two users share the devices, and the server also has <see cref="Notes"/>. Otherwise each device has a user of its own.</summary>
    public bool HasSeveralDevices { get; }

    /// <summary>True if the plan restores the server at some time.</summary>
    public bool RestoresServer { get; }

    /// <summary>True for the world of a <see cref="ServerCopy"/>. Its checks know nothing of the store's past, so they never fail.</summary>
    public bool IsCopy { get; init; }

    public string HostName => IsCopy ? "copy" : "server";

    public HhsLoginOptions Options { get; } = new();

    public SimulatedApp App => field ??= new(this);

    public KeptNotes Notes => field ??= new(this);

    public Workload Workload { get; }

    public AppRules Rules { get; }

    public SimulatedServer Server { get; }

    /// <summary>The honest devices.</summary>
    public IReadOnlyList<SimulatedDevice> Devices { get; }

    /// <summary>The honest devices that are not lost for good.</summary>
    public IEnumerable<SimulatedDevice> ReturningDevices => Devices.Where(device => !device.IsLost);

    public ForgingDevice? Forger { get; }

    /// <summary>A device beyond its user's limit, which connects only for a moment and never writes.</summary>
    public SimulatedDevice? Visitor { get; }

    /// <summary>A device that visits a copy of the server, and writes only there.</summary>
    public SimulatedDevice? Tester { get; }

    public ServerCopy Copy { get; }

    public IReadOnlyList<SimulatedProcess> Processes { get; }

    public ServerBackups Backups => field ??= new(this);

    public RestoreLimits Limits => field ??= new(this);

    public RecoveryCheck Recovery => field ??= new(this);

    public SavedWriteCheck Saved => field ??= new(this);

    public DecisionCheck Decisions => field ??= new(this);

    public ErasureCheck Erasure => field ??= new(this);

    public RightsCheck Rights => field ??= new(this);

    public SiblingCheck Siblings => field ??= new(this);

    public List<TrackedWrite> Writes { get; } = [];

    /// <summary>The first violated invariant. It stops the clock.</summary>
    public Violation? Violation { get; private set; }

    public void Fail(string checker, string message)
    {
        if (!IsCopy) Violation ??= new(checker, message);
    }

    public Task<IFrameTransport> ConnectAsync(SimulatedProcess from)
    {
        if (from is not SimulatedDevice { IsUp: true, IsOffline: false, IsLost: false } device || !Server.IsUp)
            return Task.FromException<IFrameTransport>(new IOException("the server cannot be reached"));
        var wire = new Wire(Clock, device.Name, Server.Name);
        _wires.Add(wire);
        if (device == Visitor) device.User.Changes++;
        Clock.After(TimeSpan.FromMilliseconds(20), () => { if (!wire.IsOver) Server.Accept(device, wire.Other); });
        return Task.FromResult<IFrameTransport>(wire.One);
    }

    public Wire[] WiresOf(SimulatedProcess process) => [.. _wires.Where(wire => !wire.IsOver && (process == Server || wire.One.Owner == process.Name))];

    public void Disconnect(SimulatedProcess process)
    {
        foreach (var wire in WiresOf(process)) wire.Break();
    }

    public void Pass(double seconds) => RunUntil(seconds, () => false);

    /// <summary>Advances the clock until a condition holds. Returns false at the timeout, or after a violation.</summary>
    public bool RunUntil(double seconds, Func<bool> condition)
    {
        RunQueuedWork();
        return Clock.RunUntil(Clock.Now + TimeSpan.FromSeconds(seconds), () => Violation is not null || condition()) && Violation is null;
    }

    private IEnumerable<AppUser> UsersOfDevices(Plan plan)
    {
        var numbers = Enumerable.Range(0, plan.Honest);
        if (!HasSeveralDevices) return numbers.Select(number => new AppUser($"user{number}"));
        var (ann, bob, devicesOfAnn) = (new AppUser("ann"), new AppUser("bob"), Math.Max(2, plan.Honest - 1 - (plan.Seed % 2)));
        return numbers.Select(number => number < devicesOfAnn ? ann : bob);
    }

    private void SetUpUsers(Plan plan)
    {
        var ann = Devices[0].User;
        (Options.DevicesMax, Options.CheckEvery) = (ann.Devices.Count, TimeSpan.FromSeconds(10));
        // A trimmed right gives no permit to replay, which an old backup of a device would need.
        if (!plan.Has(ServerSteps.DeviceRestore)) Options.ClosedRightsMax = 0;
        foreach (var device in Devices) device.User.Kept.UnionWith(KeptNotes.Names);
        Notes.SetAccess(ann, KeptNotes.Names[^1], (Access)(plan.Seed % 3));
    }

    private void RunQueuedWork()
    {
        for (int steps = 0; Violation is null && Processes.FirstOrDefault(process => process.Step()) is { } stepped; steps++)
        {
            if (steps == StepsAtOnceMax) Fail("progress", $"{stepped.Name} never runs out of work, though no time passes");
            if (!stepped.IsUp || stepped == Forger) continue;
            stepped.CheckAfterStep();
            CheckPenalties(stepped);
        }
    }

    private void CheckPenalties(SimulatedProcess process)
    {
        foreach (var session in process.Peer.Sessions)
        {
            if (session.PenaltyPoints >= PenaltyPointsMax && session.Remote?.KeyId != Forger?.Key)
                Fail("honest", $"{process.Name} has given an honest peer {session.PenaltyPoints} penalty points");
        }
    }

    public const string CollectionName = "jobs/a";

    private const int StepsAtOnceMax = 10_000, PenaltyPointsMax = 10;
}
