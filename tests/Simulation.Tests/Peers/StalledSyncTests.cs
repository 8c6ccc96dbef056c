using Hhs.Actors;
using Hhs.Actors.Objects;
using Hhs.Login;
using Hhs.Peer;
using Hhs.Protocols;
using Hhs.Simulation.Tests.Peers.Login;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>A device's watchdog and sync goal, on a virtual clock. A stall without a <see cref="ServerLoss"/> fails the run.</summary>
public sealed class StalledSyncTests
{
    private readonly Random _random = new(1);
    private readonly List<TimeSpan> _stalls = [];
    private ServerWorld _world = null!;

    private SimulatedDevice Ann => _world.Devices[0];

    private LoginClient Login => Ann.Peer.Login;

    private ServerCollection Collection => Login.Find(ServerWorld.CollectionName)!;

    private SyncState State => Login.States.CurrentStateOf(Collection)!;

    private bool IsSynced => Ann.ShowsSaved && Ann.Copy!.Durable.Frontier.Equals(_world.Server.Copy!.Durable.Frontier);

    [Fact]
    public void A_lost_answer_shows_as_trouble_until_a_reconnect_repairs_it() => Run(() =>
    {
        Ann.Loss = new() { Login = message => message is LoginMessage.Opened or LoginMessage.Batch };
        _world.Disconnect(Ann);
        AssertStallsAndRecovers(SyncObstacle.Answer);
    });

    [Fact]
    public void Lost_heads_show_as_trouble_until_a_reconnect_repairs_them() => Run(() =>
    {
        Ann.Loss = new() { Sent = (_, _) => true };
        WhileOffline(() => WriteOnServer());
        AssertStallsAndRecovers(SyncObstacle.Heads);
    });

    [Fact]
    public void Lost_permissions_show_as_trouble_until_a_reconnect_repairs_them() => Run(() =>
    {
        RevokeWhilePermissionsAreLost();
        Assert.True(_world.RunUntil(45, () => _stalls.Count == 1));
        Assert.EndsWith(SyncObstacle.Permissions.Text, State.Trouble);
        AssertRecovers();
    });

    [Fact]
    public void A_copy_is_compared_with_a_restored_server_only_after_its_revocations_have_arrived() => Run(() =>
    {
        RevokeWhilePermissionsAreLost();
        Login.States.LostWrites.OnRestored([Collection]);
        Assert.True(Login.States.LostWrites.MayServerLackWrites(Collection, Login.States.HasServerAnnounced));
    });

    [Fact]
    public void A_stalled_download_is_noticed_although_the_user_keeps_writing() => Run(() =>
    {
        Ann.Loss = new() { Sent = (_, message) => !EntriesMessage.IsAnnouncement(message.Span) || EntriesMessage.HasEntries(message) };
        WhileOffline(() => WriteOnServer(count: 10, bytes: 40_000));
        _world.Pass(7);
        Repeat(times: 10, seconds: 4, () => WriteOnDevice());
        Assert.True(_world.RunUntil(45, () => _stalls.Count == 1));
        AssertRecovers();
    });

    [Fact]
    public void A_stalled_upload_is_noticed_although_other_changes_keep_arriving() => Run(() =>
    {
        Ann.Loss = new() { Received = _ => true };
        WriteOnDevice();
        Repeat(times: 25, seconds: 2, () => WriteOnServer());
        AssertStallsAndRecovers(SyncObstacle.Writes);
    });

    [Fact]
    public void A_stalled_collection_is_noticed_although_another_one_is_busy() => Run(Plan.FirstWithSeveralDevices, () =>
    {
        Ann.Loss = new() { Received = topic => topic == $"{Collection.Id}" };
        WriteOnDevice();
        Repeat(times: 50, seconds: 1, () => _world.Notes.Write(Ann, KeptNotes.Names[0]));
        AssertStallsAndRecovers(SyncObstacle.Writes);
    });

    [Fact]
    public void A_lost_list_of_collections_is_noticed() => Run(Plan.FirstWithSeveralDevices, () =>
    {
        Ann.Loss = new() { Login = message => message is LoginMessage.Keep };
        _world.Disconnect(Ann);
        Assert.True(_world.RunUntil(50, () => _stalls.Count == 1));
        Assert.EndsWith(SyncObstacle.List.Text, Login.Kept.Stall);
        Ann.Loss = null;
        Assert.True(_world.RunUntil(5, () => Login.Kept is { IsCurrent: true, Stall: null }));
    });

    [Fact]
    public void A_lasting_stall_keeps_its_trouble_and_doubles_the_pause_between_reconnects_up_to_eight_minutes() => Run(() =>
    {
        Ann.Loss = new() { Received = _ => true };
        WriteOnDevice();
        Assert.True(_world.RunUntil(50, () => _stalls.Count == 1));
        Assert.True(_world.RunUntil(2_000, () => _stalls.Count == 6 || State.Trouble is null));
        Assert.Equal([1, 2, 4, 8, 8], _stalls.Zip(_stalls.Skip(1), (earlier, later) => (int)(later - earlier).TotalMinutes));
        AssertRecovers();
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_transfer_that_takes_minutes_on_a_slow_line_is_no_stall(bool isUpload) => Run(() =>
    {
        var wire = SlowDown(bytesPerSecond: 2_000);
        var started = _world.Clock.Now;
        for (int i = 0; i < 10; i++)
        {
            if (isUpload) WriteOnDevice(bytes: 40_000);
            else WriteOnServer(bytes: 40_000);
        }
        _world.Pass(1);
        Assert.True(_world.RunUntil(1_000, () => IsSynced));
        Assert.True(_world.Clock.Now - started > TimeSpan.FromMinutes(2));
        Assert.False(wire.IsOver);
    });

    [Fact]
    public void A_wait_that_the_server_has_explained_is_no_stall() => Run(() =>
    {
        _world.Rules.FailureRate = 1;
        Repeat(times: 20, seconds: 10, () => _world.Server.Logins.Report(new(Ann.Key, Collection.Name, CheckOutcome.Failed, [])));
        WriteOnDevice();
        _world.Pass(200);
        Assert.Contains("cannot check your changes", State.Trouble);
        Assert.Empty(_stalls);
    });

    [Fact]
    public void The_goal_of_a_sync_is_reached_while_the_device_always_has_newer_unsaved_writes() => Run(() =>
    {
        SlowDown(bytesPerSecond: 5_000);
        Repeat(times: 200, seconds: 0.05, () => WriteOnDevice());
        _world.Pass(1);
        var (goal, written) = (Login.CreateGoal(Collection), Ann.Copy!.Durable.Frontier);
        Assert.Equal(SyncObstacle.Writes, goal.WhyNotSynced());
        Assert.True(_world.RunUntil(8, () => goal.WhyNotSynced() is null));
        Assert.All(written, head => Assert.True(_world.Server.Copy!.Durable.Contains(head)));
        Assert.NotEqual(0, State.Unsaved);
    });

    [Fact]
    public void The_goal_of_a_sync_is_reached_while_the_server_writes_faster_than_the_line_carries() => Run(() =>
    {
        SlowDown(bytesPerSecond: 50_000);
        Repeat(times: 12, seconds: 5, () => WriteOnServer(count: 10, bytes: 40_000));
        _world.Pass(1);
        WriteOnDevice();
        _world.Pass(0.01);
        var (goal, written) = (Login.CreateGoal(Collection), _world.Server.Copy!.Durable.Frontier);
        Assert.True(_world.RunUntil(50, () => goal.WhyNotSynced() is null));
        Assert.All(written, head => Assert.True(Ann.Copy!.Durable.Contains(head)));
        Assert.Equal(0, State.Unsaved);
        Assert.False(IsSynced);
    });

    private void Run(Action test) => Run(Plan.FirstWithServer, test);

    private void Run(int seed, Action test)
    {
        Exception? failure = null;
        HostileRun.OnOwnThread(() =>
        {
            _world = new(new(seed, 2, "log", ServerPlan.WithRules, []));
            _world.Server.Start();
            _world.RunUntil(10, () => _world.Server.IsServing);
            WriteOnServer();
            Ann.Start();
            Ann.Peer.Logged += message => { if (message.Contains(SyncWatchdog.NoProgress, StringComparison.Ordinal)) _stalls.Add(_world.Clock.Now); };
            _world.Pass(10);
            WriteOnDevice();
            _world.Pass(20);
            failure = Record.Exception(test);
            return _world.Violation;
        });
        Assert.True(failure is null && _world.Violation is null, $"{_world.Violation} {failure}\n{_world.Clock.History}");
    }

    private void AssertStallsAndRecovers(SyncObstacle obstacle)
    {
        _world.Pass(29);
        Assert.Null(State.Trouble);
        Assert.True(_world.RunUntil(20, () => _stalls.Count == 1));
        Assert.Equal((SyncStatus.Offline, $"the sync makes no progress: {obstacle.Text}"), (State.Status, State.Trouble));
        AssertRecovers();
    }

    private void AssertRecovers()
    {
        Ann.Loss = null;
        Assert.True(_world.RunUntil(4, () => IsSynced));
        Assert.Null(State.Trouble);
    }

    private void RevokeWhilePermissionsAreLost()
    {
        _world.Devices[1].Start();
        _world.Pass(2);
        Ann.Loss = new() { Sent = (topic, _) => topic != $"{Collection.Id}" };
        new ServerSteps(_world, new(0, "demote", Seed: 1)).Run();
        _world.Pass(ServerSteps.FaultSecondsMax);
        Assert.True(Login.States.ProgressOf(Collection) is { Behind: 0, Waiting: > 0 });
    }

    private Wire SlowDown(int bytesPerSecond)
    {
        var wire = _world.WiresOf(Ann).Single();
        wire.One.Slowness = wire.Other.Slowness = (int)(TimeSpan.TicksPerSecond / bytesPerSecond);
        return wire;
    }

    private void WhileOffline(Action action)
    {
        Ann.SetOffline(true);
        action();
        _world.Pass(1);
        Ann.SetOffline(false);
    }

    private void Repeat(int times, double seconds, Action action)
    {
        for (int i = 0; i < times; i++) _world.Clock.After(TimeSpan.FromSeconds(i * seconds), action);
    }

    private void WriteOnServer(int count = 1, int bytes = 10)
    {
        for (int i = 0; i < count; i++) _world.Server.EnqueueWrite(() => NewRecord(bytes));
    }

    private void WriteOnDevice(int bytes = 10) => Ann.Write(() => new("appends", [NewRecord(bytes)]));

    // Random text, because messages are compressed.
    private LogMessages.Append NewRecord(int bytes) => new(_random.GetString("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789", bytes));
}
