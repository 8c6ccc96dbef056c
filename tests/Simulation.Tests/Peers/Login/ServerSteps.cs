using Hhs.Actors.Collections;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Carries out one step of a plan with a server: some writes, or a fault that ends after a few seconds.</summary>
internal sealed class ServerSteps(ServerWorld world, Step step)
{
    private readonly Random _random = new(step.Seed);

    private SimulatedDevice Device => world.Devices[step.Seed % world.Devices.Count];

    private SimulatedServer Server => world.Server;

    private StepTimer Timer => field ??= new(world.Clock, _random);

    private RightsSteps Rights => field ??= new(world, Device, _random, Timer);

    private RestoreSteps Restores => field ??= new(world, Device, _random, Timer);

    public void Run()
    {
        world.Clock.Trace($"* {step}");
        switch (step.What)
        {
            case UserWrite: Device.Write(_random); break;
            case ServerWrite: WriteOnServer(); break;
            case Note: WriteNote(); break;
            case Forge: world.Forger!.Forge(_random); break;
            case "backlog": WriteOffline(); break;
            case "burst": WriteSeveral(); break;
            case "cut": WriteThen(() => world.Disconnect(Device)); break;
            case "lost-answers": LoseAnswers(); break;
            case "device-crash": CrashAtStoreCall(Device); break;
            case "device-full": FillDisk(); break;
            case "server-crash": CrashAtStoreCall(Server); break;
            case "backup": world.Backups.Add(); break;
            case "restore": RestoreNewest(); break;
            case "busy-restore": WriteThen(RestoreWithStrictRules); break;
            case DeviceRestore: RestoreDevice(); break;
            case "strict-rules": TightenRules(); break;
            case "slow-rules": SlowDownRules(); break;
            case "failing-rules": Timer.Temporarily(isOn => world.Rules.FailureRate = isOn ? 0.7 : 0); break;
            case "attach": WriteThen(Attach); break;
            case "close": WriteThen(CloseAndReopen); break;
            case Delete: WriteThen(() => Timer.Temporarily(Server.SetDeleted)); break;
            case Forget: EraseCustomer(); break;
            case MissedGenerations: MissTwoGenerations(); break;
            case ServerCopy.Step: world.Copy.Visit(_random); break;
            default: WriteThen(FindFault()); break;
        }
    }

    private Action FindFault() =>
        Rights.Find(step.What) ?? Restores.Find(step.What) ?? throw new ArgumentException($"'{step.What}' is not a step of a plan with a server");

    private void WriteOnServer() => Server.EnqueueWrite(() => world.Workload.NextServerWrite(Server.Copy!.Replica.Object!, _random));

    private void WriteSeveral()
    {
        for (int left = _random.Next(2, 7); left > 0; left--) Timer.Soon(() => Device.Write(_random));
        if (world.HasSeveralDevices) WriteBeside();
    }

    // A change of one device's rights also affects the user's other collections and devices.
    private void WriteBeside()
    {
        var other = world.Devices[_random.Next(world.Devices.Count)];
        Timer.Soon(() => other.Write(_random));
        Timer.Soon(WriteNote);
    }

    private void WriteNote() => world.Notes.Write(Device, Rights.DrawNote());

    // The fault strikes while writes are on their way, or wait on an offline device.
    private void WriteThen(Action fault)
    {
        if (_random.Next(3) == 0) WriteOffline();
        else WriteSeveral();
        Timer.Soon(fault);
    }

    private void WriteOffline()
    {
        GoOffline(Device);
        WriteSeveral();
    }

    private void GoOffline(SimulatedDevice device) => Timer.Temporarily(device.SetOffline);

    private void TightenRules() => Timer.Temporarily(isOn => world.Rules.RefusalRate = isOn ? 0.5 : 0);

    private void RestoreNewest() => world.Backups.Restore(world.Backups.Count - 1, RestoreSign.None);

    private void RestoreWithStrictRules()
    {
        RestoreNewest();
        TightenRules();
        foreach (var device in world.Devices) GoOffline(device);
    }

    // The backup has unsaved writes. The device offers them again after they were judged and replayed.
    private void RestoreDevice()
    {
        WriteOffline();
        TightenRules();
        Timer.After(0.4, () =>
        {
            byte[] backup = Device.Disk.Copy();
            int writesBefore = world.Writes.Count;
            var forgetLaterNotes = world.Notes.MarkBackupOf(Device);
            Timer.After(FaultSecondsMax - 1, () =>
            {
                Device.Restore(backup);
                forgetLaterNotes();
                foreach (var write in world.Writes.Skip(writesBefore).Where(write => write.Device == Device))
                {
                    write.IsAcknowledged = false;
                    write.IsMissingFromBackup = true;
                }
            });
        });
    }

    private void LoseAnswers()
    {
        var wires = world.WiresOf(Device);
        foreach (var wire in wires) wire.Other.IsSilent = true;
        WriteSeveral();
        Timer.After(1, () => Array.ForEach(wires, wire => wire.Break()));
    }

    private void CrashAtStoreCall(SimulatedProcess process) => WriteThen(() => process.Disk.WritesBeforeCrash = _random.Next(8));

    private void FillDisk() => WriteThen(() => Timer.Temporarily(isOn => Device.Disk.Room = isOn ? Device.Disk.Length + _random.Next(2_000) : long.MaxValue));

    private void SlowDownRules()
    {
        Timer.Temporarily(isOn => world.Rules.DelayMsMax = isOn ? 400 : 0);
        WriteSeveral();
        for (int i = 0; i < 3; i++) Timer.Soon(WriteOnServer);
    }

    private void Attach()
    {
        if (world.Workload is MapWorkload map) Device.Attach(map, _random);
    }

    // The first attempts race with unsaved writes, which must keep the collection open.
    private void CloseAndReopen()
    {
        foreach (double seconds in (double[])[0, 0.1, 0.3, 1]) Timer.After(seconds, Device.TryClose);
        Timer.After(1 + _random.Next(4), Device.Open);
    }

    // The server removes an item and forgets the history, while a device edits that item and others.
    private void EraseCustomer()
    {
        if (world.Workload is MapWorkload map)
        {
            string key = $"customer{step.Seed % 1_000}";
            Server.EnqueueWrite(() => new MapMessages.Put([new(key, true, Literal.Map.Of(("name", world.Erasure.NewSecret())))]));
            Timer.After(0.3, () => Timer.Soon(() => Device.Write(() => map.Annotate(Device, key, _random))));
            Timer.After(0.5, () => Server.EnqueueWrite(() => new MapMessages.RemoveIfThere(key)));
        }
        Timer.After(0.5, () => WriteThen(Server.Forget));
    }

    // The server gets an addition, but its answer is lost. The device then writes offline, and attaches a file.
    private void MissTwoGenerations()
    {
        LoseAnswers();
        Device.IsOffline = true;
        if (world.Workload is MapWorkload map)
        {
            foreach (double seconds in (double[])[0, 1.1]) Timer.After(seconds, () => Device.Write(() => map.Add(Device, _random)));
        }
        Timer.After(1.2, Attach);
        Timer.After(1.5, Server.Forget);
        Timer.After(3, Server.Forget);
        Timer.After(FaultSecondsMax - 1, () => Device.SetOffline(false));
    }

    public const string UserWrite = "user-write", ServerWrite = "server-write", Forge = "forge", DeviceRestore = "device-restore";
    public const string Delete = "delete", Forget = "forget", MissedGenerations = "missed-generations", Note = "note";

    /// <summary>Each step has ended this long after its start.</summary>
    public const double FaultSecondsMax = 6;

    /// <summary>The steps that only some plans have.</summary>
    public static readonly string[] Faults =
    [
        "backlog", "burst", "cut", "lost-answers", "device-crash", "device-full", "server-crash", "backup", "restore", "busy-restore",
        "strict-rules", "slow-rules", "failing-rules", "retire", "demote",
    ];
}
