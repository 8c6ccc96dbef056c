using Hhs.Hosting;
using Hhs.Login;
using Hhs.Peer;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Runs a copy of the server at another address, lets the tester's device visit it, and checks that the original is unchanged.</summary>
/// <remarks>The copy is a world of its own, without invariants. Only the tester's disk travels between the two.</remarks>
internal sealed class ServerCopy(ServerWorld world, Plan plan)
{
    private DateTimeOffset? _revokedAt;
    private long _generation;
    private int _entryCount;
    private bool _hasVisited;

    private SimulatedDevice Tester => world.Tester!;

    public void Visit(Random random)
    {
        Tester.SetOffline(true);
        var copy = StartCopy(random);
        UseCopy(copy, random);
        byte[] disk = copy.Tester!.Disk.Copy();
        world.Clock.After(copy.Clock.Now - world.Clock.Now, () =>
        {
            Tester.Restore(disk);
            (Tester.IsOffline, _hasVisited) = (false, true);
        });
    }

    /// <summary>Call it when all faults have ended.</summary>
    public void Check()
    {
        if (!_hasVisited) return;
        bool isRefused = world.RunUntil(RefusalSecondsMax, () => Tester.IsUp && Tester.Peer.Login.States.ConnectionStatus?.Status == SyncStatus.OtherServer);
        bool erasesItself = plan.Steps.Any(step => ErasingSteps.Contains(step.What));
        if (world.Server.HasOnDisk($"[{Tester.Name}-")) Fail("the original has a write that was made on the copy");
        if (_generation != 0 && !erasesItself && world.Server.Generation.Number != 0) Fail("the original has repeated an erasure of the copy");
        if (_revokedAt is not null && new LoginRecords(world.Server.Peer.Journal).RevokedAt(Tester.User.Id) is not null)
            Fail("the original has repeated a revocation of the copy");
        if (!isRefused) Fail("the original does not refuse the device that was at the copy");
        if (StoredEntriesOf(Tester) < _entryCount) Fail("the refused device has lost data");
    }

    private ServerWorld StartCopy(Random random)
    {
        var copy = new ServerWorld(plan with { Seed = plan.Seed + 1 }) { IsCopy = true };
        copy.Options.RecoveryTimeout = RecoveryCheck.ShortTimeout;
        copy.Clock.After(world.Clock.Now, () => { });
        copy.Clock.RunUntil(world.Clock.Now, () => false);
        byte[] store = random.Next(2) == 0 ? world.Server.Disk.Copy() : world.Backups.StoreOf(random.Next(world.Backups.Count));
        copy.Backups.PutBack(store, (RestoreSign)random.Next(3));
        copy.Tester!.Disk.PutBack(Tester.Disk.Copy());
        copy.Tester.IsOffline = false;
        copy.Server.Start();
        copy.RunUntil(1, () => copy.Server.IsServing);
        copy.Tester.Start();
        return copy;
    }

    private void UseCopy(ServerWorld copy, Random random)
    {
        var (tester, timer) = (copy.Tester!, new StepTimer(copy.Clock, random));
        for (int left = random.Next(6); left > 0; left--) timer.After(5 * random.NextDouble(), () => tester.Write(random));
        if (random.Next(2) == 0) timer.After(3 + (2 * random.NextDouble()), () => copy.Server.SetDeleted(true));
        else if (copy.Workload is not SpaceWorkload) timer.After(3 + (2 * random.NextDouble()), copy.Server.Forget);
        if (random.Next(3) == 0) timer.After(5.5, () => copy.Server.Observe(copy.Server.Logins.RevokeAsync(tester.User.Id)));
        copy.Pass(8);
        (_generation, _entryCount) = (copy.Server.Generation.Number, tester.IsOpen ? StoredEntriesOf(tester) : 0);
        _revokedAt = new LoginRecords(copy.Server.Peer.Journal).RevokedAt(tester.User.Id);
        world.Clock.Trace($"* the copy has got {copy.Writes.Count} writes, has the generation {_generation}, and has revoked: {_revokedAt is not null}");
    }

    private static int StoredEntriesOf(SimulatedDevice device) => device.Copy?.Durable.Count ?? 0;

    private void Fail(string message) => world.Fail("copy", message);

    public const string Step = "visit-copy";

    private const double RefusalSecondsMax = 70;
    private static readonly string[] ErasingSteps = [ServerSteps.Delete, ServerSteps.Forget, ServerSteps.MissedGenerations, RestoreSteps.AfterErasure];
}
