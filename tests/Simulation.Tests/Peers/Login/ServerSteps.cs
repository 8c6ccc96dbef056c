using Hhs.Actors.Collections;
using Hhs.Model.Json;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Carries out one step of a plan with a server: some writes, or a fault that ends after a few seconds.</summary>
internal sealed class ServerSteps(ServerWorld world, Step step)
{
    private readonly Random _random = new(step.Seed);

    private SimulatedDevice Device => world.Devices[step.Seed % world.Devices.Count];

    private SimulatedServer Server => world.Server;

    public void Run()
    {
        world.Clock.Trace($"* {step}");
        switch (step.What)
        {
            case UserWrite: Device.Write(_random); break;
            case ServerWrite: WriteOnServer(); break;
            case Forge: world.Forger!.Forge(_random); break;
            case "backlog": WriteOffline(); break;
            case "burst": WriteSeveral(); break;
            case "cut": WriteThen(() => world.Disconnect(Device)); break;
            case "lost-answers": LoseAnswers(); break;
            case "device-crash": CrashAtStoreCall(Device); break;
            case "device-full": FillDisk(); break;
            case "server-crash": CrashAtStoreCall(Server); break;
            case "backup": Server.BackUp(); break;
            case "restore": Server.Restore(); break;
            case "busy-restore": WriteThen(RestoreWithStrictRules); break;
            case DeviceRestore: RestoreDevice(); break;
            case "strict-rules": TightenRules(); break;
            case "slow-rules": SlowDownRules(); break;
            case "failing-rules": Temporarily(isOn => world.Rules.FailureRate = isOn ? 0.7 : 0); break;
            case "retire": WriteThen(() => RefreshRights(retiresKey: true)); break;
            case "demote": WriteThen(() => Demote(_random.Next(2) == 0 ? Access.Read : Access.None)); break;
            case "wipe": WriteThen(Wipe); break;
            case "attach": WriteThen(Attach); break;
            case "close": WriteThen(CloseAndReopen); break;
            case Delete: WriteThen(() => Temporarily(Server.SetDeleted)); break;
            case Forget: EraseCustomer(); break;
            case MissedGenerations: MissTwoGenerations(); break;
            default: throw new ArgumentException($"'{step.What}' is not a step of a plan with a server");
        }
    }

    private void WriteOnServer() => Server.EnqueueWrite(() => world.Workload.NextServerWrite(Server.Copy!.Replica.Object!, _random));

    private void WriteSeveral()
    {
        for (int left = _random.Next(2, 7); left > 0; left--) Soon(() => Device.Write(_random));
    }

    // The fault strikes while writes are on their way, or wait on an offline device.
    private void WriteThen(Action fault)
    {
        if (_random.Next(3) == 0) WriteOffline();
        else WriteSeveral();
        Soon(fault);
    }

    private void WriteOffline()
    {
        GoOffline(Device);
        WriteSeveral();
    }

    private void GoOffline(SimulatedDevice device) => Temporarily(isOn => SetOffline(device, isOn));

    private void SetOffline(SimulatedDevice device, bool isOffline)
    {
        device.IsOffline = isOffline;
        if (isOffline) world.Disconnect(device);
        else device.Post(device.Peer.DialNow);
    }

    private void TightenRules() => Temporarily(isOn => world.Rules.RefusalRate = isOn ? 0.5 : 0);

    private void RestoreWithStrictRules()
    {
        Server.Restore();
        TightenRules();
        foreach (var device in world.Devices) GoOffline(device);
    }

    // The backup has unsaved writes. The device offers them again after they were judged and replayed.
    private void RestoreDevice()
    {
        WriteOffline();
        TightenRules();
        After(0.4, () =>
        {
            byte[] backup = Device.Disk.Copy();
            int writesBefore = world.Writes.Count;
            After(FaultSecondsMax - 1, () =>
            {
                Device.Restore(backup);
                foreach (var write in world.Writes.Skip(writesBefore).Where(write => write.Device == Device)) write.IsAcknowledged = false;
            });
        });
    }

    private void LoseAnswers()
    {
        var wires = world.WiresOf(Device);
        foreach (var wire in wires) wire.Other.IsSilent = true;
        WriteSeveral();
        After(1, () => Array.ForEach(wires, wire => wire.Break()));
    }

    private void CrashAtStoreCall(SimulatedProcess process) => WriteThen(() => process.Disk.WritesBeforeCrash = _random.Next(8));

    private void FillDisk() => WriteThen(() => Temporarily(isOn => Device.Disk.Room = isOn ? Device.Disk.Length + _random.Next(2_000) : long.MaxValue));

    private void SlowDownRules()
    {
        Temporarily(isOn => world.Rules.DelayMsMax = isOn ? 400 : 0);
        WriteSeveral();
        for (int i = 0; i < 3; i++) Soon(WriteOnServer);
    }

    private void Demote(Access lowered) => Temporarily(isOn =>
    {
        (Device.Access, Device.WasDemoted) = (isOn ? lowered : Access.Write, true);
        RefreshRights(retiresKey: false);
    });

    private void RefreshRights(bool retiresKey) => Server.Enqueue(() =>
    {
        if (!Server.IsServing) return;
        world.Limits.OnRightsChanged();
        Server.Trace($"gives {Device.Name} {(retiresKey ? "a new key" : Device.Access)}");
        Device.WasRetired |= retiresKey;
        if (retiresKey || Device.Access != Access.Write) Server.Rights.Revoke(Device, mayReplay: Device.Access == Access.Write);
        Server.SocketOf(Device.Key)?.Recheck();
    });

    private void Wipe()
    {
        Server.WipesOnLostAccess = true;
        Demote(Access.None);
    }

    private void Attach()
    {
        if (world.Workload is MapWorkload map) Device.Attach(map, _random);
    }

    // The first attempts race with unsaved writes, which must keep the collection open.
    private void CloseAndReopen()
    {
        foreach (double seconds in (double[])[0, 0.1, 0.3, 1]) After(seconds, Device.TryClose);
        After(1 + _random.Next(4), Device.Open);
    }

    // The server removes an item and forgets the history, while a device edits that item and others.
    private void EraseCustomer()
    {
        if (world.Workload is MapWorkload map)
        {
            string key = $"customer{step.Seed % 1_000}";
            Server.EnqueueWrite(() => new MapMessages.Put([new(key, true, Literal.Map.Of(("name", world.Erasure.NewSecret())))]));
            After(0.3, () => Soon(() => Device.Write(() => map.Annotate(Device, key, _random))));
            After(0.5, () => Server.EnqueueWrite(() => new MapMessages.RemoveIfThere(key)));
        }
        After(0.5, () => WriteThen(Server.Forget));
    }

    // The server gets an addition, but its answer is lost. The device then writes offline, and attaches a file.
    private void MissTwoGenerations()
    {
        LoseAnswers();
        Device.IsOffline = true;
        if (world.Workload is MapWorkload map)
        {
            foreach (double seconds in (double[])[0, 1.1]) After(seconds, () => Device.Write(() => map.Add(Device, _random)));
        }
        After(1.2, Attach);
        After(1.5, Server.Forget);
        After(3, Server.Forget);
        After(FaultSecondsMax - 1, () => SetOffline(Device, false));
    }

    private void After(double seconds, Action action) => world.Clock.After(TimeSpan.FromSeconds(seconds), action);

    private void Soon(Action action) => world.Clock.After(TimeSpan.FromMilliseconds(_random.Next(300)), action);

    private void Temporarily(Action<bool> setFault)
    {
        setFault(true);
        world.Clock.After(TimeSpan.FromSeconds(0.5 + (_random.NextDouble() * (FaultSecondsMax - 1))), () => setFault(false));
    }

    public const string UserWrite = "user-write", ServerWrite = "server-write", Forge = "forge", DeviceRestore = "device-restore";
    public const string Delete = "delete", Forget = "forget", MissedGenerations = "missed-generations";

    /// <summary>Each step has ended this long after its start.</summary>
    public const double FaultSecondsMax = 6;

    /// <summary>The steps that only some plans have.</summary>
    public static readonly string[] Faults =
    [
        "backlog", "burst", "cut", "lost-answers", "device-crash", "device-full", "server-crash", "backup", "restore", "busy-restore",
        "strict-rules", "slow-rules", "failing-rules", "retire", "demote",
    ];
}
