using Hhs.Model.Dag;
using Hhs.Protocols.Sync;

namespace Hhs.Protocols.Tests.Sync;

/// <summary>The sync between an app's server and its logged-in devices.</summary>
public class StarTests
{
    [Fact]
    public void A_change_reaches_more_devices_than_there_are_slots_at_once_in_one_shared_message()
    {
        var star = new Star();
        var devices = star.Join(3 * star.Settings.PeersMax);

        star.Server.Write("news");
        star.Deliver();

        AssertAllHaveTheServersHeads(star);
        Assert.Single(devices.Select(device => Assert.Single(device.Down.Messages)).Distinct());
        Assert.All(devices, device => Assert.Empty(device.Up.Messages));
    }

    [Fact]
    public void Logged_in_devices_leave_the_slots_to_other_peers_which_stay_limited()
    {
        var star = new Star(SyncSettings.Default with { PeersMax = 2 });
        var devices = star.Join(5);
        star.Server.Wire = (_, _) => { };
        for (int i = 0; i < 4; i++) star.Server.Join($"stranger {i}");

        star.Server.Leave(devices[0].Id);

        Assert.Equal(4 + 2, star.Server.Sync.Peers);
    }

    [Theory]
    [InlineData(true, 20)]
    [InlineData(false, 5)]
    public void A_run_of_writes_shares_pushes_only_if_it_does_not_wait_for_the_server(bool waits, int pushes)
    {
        var star = new Star();
        var device = star.Join(1)[0];
        if (!waits) device.Down.Stop();

        for (int i = 0; i < 20; i++)
        {
            device.Host.Write($"write {i}");
            star.Deliver();
        }
        star.Pass(TimeSpan.FromMilliseconds(50));

        AssertAllHaveTheServersHeads(star);
        Assert.Equal((pushes, 20), (device.Up.Messages.Count, device.Up.EntryCount));
    }

    [Fact]
    public void A_lone_write_is_confirmed_at_once_and_is_not_sent_back()
    {
        var star = new Star();
        var device = star.Join(1)[0];

        device.Host.Write("mine");
        star.Deliver();

        Assert.Equal(0, device.Host.Sync.ProgressAt(device.Host.Now).Untaken);
        Assert.Equal((1, 1, 0), (device.Up.Messages.Count, device.Down.Messages.Count, device.Down.EntryCount));
    }

    [Fact]
    public void A_stream_of_changes_is_joined_for_many_readers_but_its_writer_is_confirmed_at_once()
    {
        var star = new Star();
        var devices = star.Join(50);

        for (int i = 0; i < 10; i++)
        {
            devices[0].Host.Write($"write {i}");
            star.Deliver();
            Assert.Equal(0, devices[0].Host.Sync.ProgressAt(star.Server.Now).Untaken);
        }
        star.Pass(TimeSpan.FromSeconds(1));

        AssertAllHaveTheServersHeads(star);
        Assert.All(devices[1..], reader => Assert.Equal((3, 10), (reader.Down.Messages.Count, reader.Down.EntryCount)));
    }

    [Fact]
    public void Concurrent_writers_send_only_their_own_entries_and_request_nothing()
    {
        var star = new Star();
        var devices = star.Join(50);

        WriteConcurrently(star, rounds: 4);

        AssertAllHaveTheServersHeads(star);
        Assert.All(devices, device => Assert.Equal((4, 0, 0), (device.Up.EntryCount, device.Up.RequestCount, device.Down.RequestCount)));
    }

    [Fact]
    public void Released_devices_that_write_concurrently_get_all_entries_without_requests()
    {
        var star = new Star();
        var devices = star.Join(50, isReleased: true);

        WriteConcurrently(star, rounds: 4);

        AssertAllHaveTheServersHeads(star);
        Assert.All(devices, device => Assert.Equal(0, device.Up.RequestCount));
        Assert.Empty(star.Server.Charges);
    }

    [Fact]
    public void A_reader_confirms_a_stream_of_changes_with_few_messages_and_ends_with_its_heads()
    {
        var star = new Star();
        var reader = star.Join(1)[0];

        for (int i = 0; i < 40; i++)
        {
            star.Server.Write($"change {i}");
            star.Pass(ServerUplink.ConfirmationPause / 20);
        }
        star.Pass(ServerUplink.ConfirmationPause);

        Assert.InRange(reader.Up.Messages.Count, 1, 4);
        Assert.NotNull(star.Server.Sync.AgreedWith(reader.Id));
    }

    [Fact]
    public void A_reader_confirms_an_endless_stream_of_changes_a_few_times_a_minute()
    {
        var star = new Star();
        var reader = star.Join(1)[0];

        for (int second = 0; second < 70; second++)
        {
            star.Server.Write($"change {second}");
            star.Pass(TimeSpan.FromSeconds(1));
        }

        Assert.InRange(reader.Up.Messages.Count, 5, 7);
    }

    [Fact]
    public void A_reader_confirms_only_its_first_few_changes_singly_and_does_so_again_after_a_quiet_time()
    {
        var star = new Star();
        var reader = star.Join(1)[0];
        var interval = ServerUplink.ConfirmationPause * 1.5;

        for (int busyTime = 0; busyTime < 2; busyTime++)
        {
            for (int i = 0; i < ServerUplink.ConfirmationBurst; i++)
            {
                WriteAndWait();
                Assert.NotNull(star.Server.Sync.AgreedWith(reader.Id));
            }
            reader.ClearMessages();
            for (int i = 0; i < 20; i++) WriteAndWait();
            star.Pass(ServerUplink.ConfirmationIntervalMax);

            // The sync's keep-alive adds up to two.
            Assert.InRange(reader.Up.Messages.Count, 4, 7);
            Assert.NotNull(star.Server.Sync.AgreedWith(reader.Id));
            star.Pass(ServerUplink.ConfirmationBurst * ServerUplink.ConfirmationIntervalMax);
        }

        void WriteAndWait()
        {
            star.Server.Write($"change at {star.Server.Now}");
            star.Pass(interval);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Devices_that_are_handed_over_get_the_next_write_in_one_shared_push(bool isWriteFirst)
    {
        var star = new Star();
        var devices = star.Join(20);
        foreach (var device in devices) star.Server.Leave(device.Id);

        if (isWriteFirst) star.Server.Write("news");
        foreach (var device in devices) star.HandOver(device);
        if (!isWriteFirst) star.Server.Write("news");
        star.Pass(TimeSpan.FromMilliseconds(50));

        AssertAllHaveTheServersHeads(star);
        Assert.Single(devices.Select(device => Assert.Single(device.Down.Messages)).Distinct());
        Assert.All(devices, device => Assert.Empty(device.Up.Messages));
    }

    [Fact]
    public void A_device_that_is_handed_over_with_heads_that_the_server_has_lost_is_told_the_servers_heads()
    {
        var star = new Star();
        var device = star.Join(1)[0];
        star.Server.Leave(device.Id);
        device.Host.Replica.Write("lost");

        star.HandOver(device);

        Assert.Single(device.Down.Messages);
    }

    [Fact]
    public void A_device_that_stops_reading_delays_no_other_costs_bounded_memory_and_catches_up()
    {
        var star = new Star();
        var devices = star.Join(2);
        devices[0].Down.Stop();

        for (int i = 0; i < 2_000; i++)
        {
            star.Server.Write(Noise(i, bytes: 400));
            star.Deliver();
            Assert.Equal(star.Server.Replica.Frontier, devices[1].Heads);
        }

        Assert.InRange(devices[0].Down.UnsentBytes, 1, 20_000);
        devices[0].Down.Resume();
        star.Deliver();
        AssertAllHaveTheServersHeads(star);
    }

    [Fact]
    public void A_device_whose_request_is_overtaken_by_pushes_gets_later_changes_without_requests()
    {
        var star = new Star();
        var device = star.Join(1)[0];
        device.Up.Stop();
        star.Server.Write(Noise(0, bytes: 300_000));
        star.Deliver();
        star.Server.Write("overtakes the response");
        star.Deliver();

        device.Up.Resume();
        star.Deliver();
        device.ClearMessages();
        star.Server.Write("later");
        star.Deliver();

        AssertAllHaveTheServersHeads(star);
        Assert.Equal(0, device.Up.RequestCount);
    }

    [Fact]
    public void Backlogs_of_many_devices_are_requested_in_turns_and_all_arrive()
    {
        var star = new Star();
        Star.Device[] devices = [.. Enumerable.Range(0, 100).Select(i => star.Join(Backlog($"device {i}", entries: 3)))];
        foreach (var device in devices) device.Down.Stop();

        star.Deliver();
        Assert.Equal(DeviceTurns.TurnsMax, devices.Sum(device => device.Down.RequestCount));
        foreach (var device in devices) device.Down.Resume();
        star.Deliver();

        Assert.Equal(1 + (100 * 3), star.Server.Replica.Count);
    }

    [Fact]
    public void Devices_that_hold_all_turns_and_never_answer_stop_no_write_and_lose_their_turns()
    {
        var star = new Star();
        var writer = star.Join(1)[0];
        for (int i = 0; i < DeviceTurns.TurnsMax; i++) star.Join(Backlog($"silent {i}", entries: 1)).Down.Stop();
        var honest = star.Join(Backlog("honest", entries: 3));
        var backlog = honest.Heads[0];

        var write = writer.Host.Write("pushed");
        star.Deliver();
        Assert.True(star.Server.Replica.Contains(write.Hash));
        Assert.False(star.Server.Replica.Contains(backlog));

        star.Pass(star.Settings.RequestTimeout);
        Assert.True(star.Server.Replica.Contains(backlog));
    }

    [Fact]
    public void A_huge_backlog_takes_a_quarter_of_the_buffer_and_leaves_room_for_the_backlog_of_another_device()
    {
        var star = new Star(SyncSettings.Default with { PendingPayloadBytesMax = 1 << 20 });
        var (server, store) = (star.Server, star.Server.Judge!);
        server.Judge = _ => null;
        star.Join(Backlog("huge", entries: 2_000, bytes: 1_000));
        star.Deliver();
        Assert.InRange(server.Sync.PendingPayloadBytes, 1 << 17, 1 << 18);

        var other = star.Join(Backlog("other", entries: 100, bytes: 1_000));
        star.Deliver();
        Assert.Equal(other.Heads[0], server.Offered[^1].Hash);

        server.Judge = store;
        foreach (var entry in server.Offered) store(entry);
        star.Deliver();
        Assert.Equal(1 + 2_000 + 100, server.Replica.Count);
        Assert.Empty(server.Charges);
    }

    [Fact]
    public void A_huge_backlog_goes_on_while_its_last_entries_wait_for_the_rest_of_their_transaction()
    {
        var star = new Star(SyncSettings.Default with { PendingPayloadBytesMax = 1 << 20 });
        var (server, store) = (star.Server, star.Server.Judge!);
        server.Judge = _ => null;
        star.Join(Backlog("huge", entries: 2_000, bytes: 1_000));
        star.Deliver();
        int offered = server.Offered.Count;

        foreach (var entry in server.Offered[..^100]) store(entry);
        star.Deliver();
        Assert.True(server.Offered.Count > offered);
    }

    [Fact]
    public void A_long_history_passes_in_stages_in_both_directions_without_waiting_for_a_timer()
    {
        var star = new Star(SyncSettings.Default with { NativeStageEntries = 64 });
        for (int i = 0; i < 500; i++) star.Server.Write($"server {i}");

        var device = star.Join(Backlog("device", entries: 500));
        star.Deliver();

        Assert.Equal(1 + 500 + 500, star.Server.Replica.Count);
        AssertAllHaveTheServersHeads(star);
        Assert.Equal(0, device.Host.Sync.ProgressAt(device.Host.Now).Untaken);
    }

    [Fact, Trait("Category", "Long")]
    public void The_servers_work_for_devices_that_join_write_and_leave_grows_linearly()
    {
        Assert.InRange(ReadsFor(devices: 2_000), 1, 11 * ReadsFor(devices: 200));

        static long ReadsFor(int devices)
        {
            var star = new Star();
            star.Server.Write("old");
            foreach (var device in star.Join(devices).Take(5)) device.Host.Write($"{device.Id}");
            star.Pass(TimeSpan.FromSeconds(2));
            AssertAllHaveTheServersHeads(star);
            foreach (var device in star.Devices) star.Server.Leave(device.Id);
            return star.Server.Replica.Reads;
        }
    }

    [Fact]
    public void The_servers_work_for_a_device_that_lacks_few_entries_does_not_grow_with_the_log()
    {
        Assert.InRange(ReadsFor(entries: 2_000), 1, 2 * ReadsFor(entries: 200));

        static long ReadsFor(int entries)
        {
            var star = new Star(SyncSettings.Default with { NativeStageEntries = 64 });
            var copy = MemoryReplica.Fresh();
            for (int i = 0; i < entries; i++) Assert.Equal(star.Server.Replica.Write($"old {i}").Hash, copy.Write($"old {i}").Hash);
            star.Server.Replica.Write("new");
            star.Server.Replica.Write("a deferred grant", at: Position.Of(copy.Id));
            star.Join(1);
            long before = star.Server.Replica.Reads;

            star.Join(copy);
            star.Deliver();

            AssertAllHaveTheServersHeads(star);
            return star.Server.Replica.Reads - before;
        }
    }

    [Fact]
    public void The_heads_of_a_pushed_change_can_be_read_without_its_payloads()
    {
        var star = new Star();
        var device = star.Join(1)[0];

        star.Server.Write("news");
        star.Deliver();

        Assert.True(EntriesMessage.TryOpen(Assert.Single(device.Down.Messages).ToArray().AsMemory(..^1), out var truncated, out _));
        Assert.Equal(device.Heads, truncated.ReadOwnFrontier());
    }

    private static void WriteConcurrently(Star star, int rounds)
    {
        for (int round = 0; round < rounds; round++)
        {
            foreach (var device in star.Devices) device.Host.Write($"{device.Id} {round}");
            star.Pass(TimeSpan.FromMilliseconds(200));
        }
    }

    private static void AssertAllHaveTheServersHeads(Star star)
    {
        var heads = star.Server.Replica.Frontier;
        Assert.All(star.Devices, device => Assert.Equal(heads, device.Heads));
    }

    private static MemoryReplica Backlog(string author, int entries, int bytes = 0)
    {
        var replica = MemoryReplica.Fresh();
        for (int i = 0; i < entries; i++) replica.Write($"{author} {i} {Noise(i, bytes)}");
        return replica;
    }

    // Returns a text that compresses badly.
    private static string Noise(int seed, int bytes)
    {
        byte[] noise = new byte[bytes / 2];
        new SeededRandom(seed + 1).Fill(noise);
        return Convert.ToHexString(noise);
    }
}
