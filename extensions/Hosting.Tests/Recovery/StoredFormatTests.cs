using System.Security.Claims;
using System.Text;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Login;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Recovery;

/// <summary>The server's settings below <c>login/</c> and <c>recovery/</c>. Release 2a11380e has made the expected texts.</summary>
public sealed class StoredFormatTests
{
    private static readonly ContentHash User = Hash("user"), Board = Hash("board"), File = Hash("file");
    private static readonly KeyId Device = new(Hash("device")), Former = new(Hash("former"));
    private static readonly DateTimeOffset Noon = new(2027, 1, 31, 12, 0, 0, TimeSpan.Zero);
    private static readonly DeviceRight Right = new(Device, "boards/a b", Board, Device) { DeferredKey = "key" };

    private readonly MemoryJournal _journal = new();

    [Fact]
    public void Devices_and_rights_are_stored_as_released()
    {
        var records = new LoginRecords(_journal);
        var device = new LoginDevice(User, Device, new(new ClaimsIdentity([new("sub", "ann")], "test")), Noon, Noon.AddHours(1));
        var (closed, viewer) = (Right with { FormerWriter = Former, ClosedAt = Noon }, new DeviceRight(Former, "boards/c", File, null));
        var permit = new ReplayPermit(Device, Right.Name, Former);
        records.Put(device);
        records.PutRetired(device with { Issued = null });
        records.SetProgress(device, new(Noon, IsConnected: true, new Dictionary<ContentHash, ContentHash> { [Board] = File }));
        records.Put(User, closed);
        records.Put(User, viewer);
        records.Put(User, permit);
        records.SetOwner(Device, User);
        records.SetName(Board, Right.Name);
        records.SetHasOrder(Board);
        records.SetUserId(Board, Device, "ann");
        records.SetMissingFile(Board, File, User);
        records.SetCopied(File, Board);
        records.TryCountCreated(User, limit: 5);
        records.AddWrittenBytes(User, day: 7, bytes: 300);
        records.Revoke(User, Noon);
        records.MoveRights("boards/c", File, Board);

        AssertStored(_journal, """
            login/author/BOARD/DEVICE = [ann]
            login/by-name/boards/a b%09replay/USER/%09FORMER = []
            login/by-name/boards/a b%09right/USER/%09DEVICE = []
            login/by-name/boards/c%09right/USER/%09FORMER = []
            login/collection/BOARD = [boards/a b]
            login/copied/BOARD/FILE = []
            login/created/USER = [1]
            login/device/USER/DEVICE = [639369936000000000 639369972000000000 AQAAAAEAAAABAAAAEQAAAAIAAAAEdGVzdAEAAAAQAAAAAgAAAANhbm4Dc3Vi]
            login/indexed-by-name = [1]
            login/missing/BOARD/FILE = [USER]
            login/ordered/BOARD = [1]
            login/owner/DEVICE = [USER]
            login/progress/USER/DEVICE = [639369936000000000 1 BOARD FILE]
            login/replay/USER/boards/a b%09FORMER = [DEVICE]
            login/retired/USER/DEVICE = [ 639369972000000000 AQAAAAEAAAABAAAAEQAAAAIAAAAEdGVzdAEAAAAQAAAAAgAAAANhbm4Dc3Vi]
            login/revoked/USER = [639369936000000000]
            login/right/USER/boards/a b%09DEVICE = [BOARD DEVICE FORMER 639369936000000000 key]
            login/right/USER/boards/c%09FORMER = [BOARD ]
            login/written/USER = [7 300]
            """);
        Assert.Equal([closed, viewer with { Object = Board }], records.RightsOf(User));
        Assert.Equal([permit], records.PermitsOf(User));
        Assert.Equal([(User, Device, device.Used)], records.AllDevices());
        Assert.True(records.Holds(records.FindDevice(User, Device)!));
        Assert.Equal((Noon, File), (records.RevokedAt(User)!.Value, records.ProgressOf(device)!.Versions[Board]));
        Assert.Equal(301, records.AddWrittenBytes(User, day: 7, bytes: 1));
    }

    [Fact]
    public void The_records_of_a_recovery_are_stored_as_released()
    {
        var (devices, findings, pending) = (new AwaitedDevices(_journal), new FindingStore(_journal), new PendingRecords(_journal, User));
        var (decisions, lines) = (new DecisionRecords(_journal), new MarkLines(_journal));
        AwaitedDevice[] awaited = [AwaitedDevice.Of(User, Device) with { HasSynced = true }, new("named") { HasLeft = true }];
        var finding = new RecoveryFinding(RecoveryFindingKind.WriteNotApplied, Right.Name, "Lost.", Noon) { Contents = "two\nlines", ListedBy = "ann" };
        var forgetting = new Decision(DecisionKind.Forgetting, Board, 5);
        devices.Merge(awaited);
        findings.Add(finding);
        pending.NeedsRefresh = true;
        pending.AddRevocation(Right, Device);
        decisions.AddRepeated(forgetting, Noon);
        lines.Put(new("line", Noon, []));

        AssertStored(_journal, """
            login/decided/4/BOARD = [5]
            login/decision/forgettings/0639369936000000000 hZFps4GF = [%04%85%91i%b3%81%85x%0d%aaT%97%98?%f2%0d)%949%00X%d8%a7%1f(G%acxF%f9p%97%1e%00%00%00%00%00%00%00%05]
            login/due-forgetting/BOARD 5 = [%04%85%91i%b3%81%85x%0d%aaT%97%98?%f2%0d)%949%00X%d8%a7%1f(G%acxF%f9p%97%1e%00%00%00%00%00%00%00%05]
            login/pending/USER/refresh = [1]
            login/pending/USER/revoke/boards/a b%09DEVICE = [DEVICE BOARD DEVICE key boards/a b]
            recovery/count/1 = [1]
            recovery/device/JjpNvkFIj7 = [1 0 USER DEVICE]
            recovery/device/named = [0 1  ]
            recovery/finding/1/Y+TAErQmlrOe8n4qn5Dh3+L4R7dAv0RaWWC5d/xeTJk=/2l8g4cHUwBReVz52xdp8YSPXcmY+NeUsmov/sadzS+4= = [100%0a639369936000000000%0aboards/a b%0aLost.%0aann%0atwo%0alines]
            recovery/line/line = [639369936000000000]
            recovery/share/SZFeDX1LQC4wF9AQvBwOg8rGx5fWwW5mNA/jJoaTpqE= = [1]
            """);
        Assert.Equal(awaited.ToHashSet(), devices.ReadAll().ToHashSet());
        Assert.Equal([finding], findings.ReadAll());
        Assert.Equal([Right], pending.Revocations);
        Assert.Equal([User], PendingRecords.ReadUsers(_journal));
        Assert.Equal([forgetting], decisions.DueForgettings);
        Assert.True(lines.Has(new("line", Noon, [])));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_label_a_returned_generation_and_a_watched_viewer_are_stored_as_released()
    {
        await using var server = await new Login.TeamServer().StartAsync();
        var host = server.Users.ListenOn(server.Node).Host;
        host.Recovery.Load("today", hasEndpoint: true);
        new LoginRecords(host.Journal).Put(User, Right);
        new ViewerWrites(host, User).Watch(Right.Name, Board, entryCount: 3);
        new ReturnedPermissions(host).Add(Right.Name, generation: 5);

        AssertStored(host.Journal, """
            login/pending/USER/viewer/boards/a b = [BOARD 3 DEVICE boards/a b]
            recovery/label/4PT3Z6yIqTA+cxeEOsIL6YBmWjb1I5flsm1Mwr9UAR0= = [1]
            recovery/returned/wLdtTnxqDsgAzxqN/wbiXyOe1gaDYwS/+wFJKtU+PpI=/5 = [5 boards/a b]
            """, "login/pending/", "recovery/label/", "recovery/returned/");
        Assert.Equal([(Right.Name, 5L)], new ReturnedPermissions(host).ReadAll().Select(found => (found.Name, found.Generation)));
        Assert.True(host.Journal.TryGetSetting("recovery/state", out _));
    }

    [Fact]
    public void The_state_of_a_recovery_is_stored_as_released()
    {
        var running = new RecoveryState(Noon, Noon.AddTicks(1), "a proof");
        RecoveryState[] states = [running, running with { Ended = Noon.AddHours(1), Status = RecoveryStatus.TimedOut }];
        string[] released = ["639369936000000000 639369936000000001  1 a proof", "639369936000000000 639369936000000001 639369972000000000 3 a proof"];

        Assert.Equal(released, states.Select(state => Encoding.UTF8.GetString(state.ToBytes())));
        Assert.Equal(states, released.Select(text => RecoveryState.Parse(Encoding.UTF8.GetBytes(text))));
    }

    [Fact]
    public void The_wait_of_checked_writes_is_stored_apart_and_counts_only_for_its_own_recovery()
    {
        var (running, later) = (new RecoveryState(Noon, Noon, "a proof"), new RecoveryState(Noon, Noon.AddTicks(1), "a proof"));
        var resumed = running with { FirstWait = Noon.AddTicks(2), ChecksResumed = Noon.AddTicks(3) };
        byte[] stored = "639369936000000000 639369936000000002 639369936000000003"u8.ToArray();

        Assert.Equal(running.ToBytes(), resumed.ToBytes());
        Assert.Equal(stored, resumed.WriteWaitToBytes());
        Assert.Equal((resumed, later), (running.WithWriteWait(stored), later.WithWriteWait(stored)));
    }

    [Theory]
    [InlineData(typeof(ServerKeys), """
        login/author/ login/by-name/ login/check/ login/collection/ login/copied/ login/created/ login/decided/ login/decision/ login/device/
        login/due-forgetting/ login/frozen/ login/generation-gap/ login/indexed-by-name login/landmarks/ login/last-entries/ login/last-times/
        login/missing/ login/name-generation/ login/ordered/ login/owner/ login/pending/ login/progress/ login/readable/ login/replay/
        login/retired/ login/returning/ login/revoked/ login/right/ login/settled/ login/sql-nonces/ login/written/ recovery/ahead/ recovery/count/
        recovery/device/ recovery/finding/ recovery/forgotten-lines recovery/label/ recovery/line/ recovery/returned/ recovery/share/ recovery/state
        """)]
    [InlineData(typeof(LoginDeviceKeys), """
        login/awaited-report/ login/checkpoints/ login/copy/ login/decision-digest login/decision-records/ login/erase/ login/forgotten-grant/
        login/generation-record/ login/grant/ login/kept/ login/last-user login/missing-files/ login/name/ login/pending-refusals/ login/receipts/
        login/redirect/ login/refused-file/ login/refused/ login/repeated/ login/schema/ login/scrub-later login/server login/shared-entries/
        login/undone/ recovery/mark
        """)]
    public void Each_released_key_is_still_declared_and_no_key_begins_with_another(Type list, string released)
    {
        string[] keys = [.. list.GetFields().Select(constant => (string)constant.GetRawConstantValue()!)];

        Assert.Empty(released.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries).Except(keys));
        Assert.All(keys, key => Assert.Single(keys, other => other.StartsWith(key, StringComparison.Ordinal)));
    }

    private static ContentHash Hash(string text) => ContentHash.Of(Encoding.UTF8.GetBytes(text));

    private static void AssertStored(IJournal journal, string expected, params string[] prefixes)
    {
        var settings = prefixes.DefaultIfEmpty("").SelectMany(prefix => journal.Settings(prefix)).OrderBy(setting => setting.Key, StringComparer.Ordinal);
        var lines = settings.Select(setting => $"{Show(setting.Key)} = [{Show(Encoding.Latin1.GetString(setting.Value.Span))}]");
        Assert.Equal(expected.ReplaceLineEndings("\n"), string.Join('\n', lines));
    }

    // Replaces the hashes with their names, and escapes the other bytes that are not printable.
    private static string Show(string text)
    {
        foreach (string name in (string[])["user", "board", "file", "device", "former"])
            text = text.Replace($"{Hash(name)}", name.ToUpperInvariant(), StringComparison.Ordinal);
        return string.Concat(text.Select(letter => letter is >= ' ' and <= '~' ? $"{letter}" : $"%{(int)letter:x2}"));
    }
}
