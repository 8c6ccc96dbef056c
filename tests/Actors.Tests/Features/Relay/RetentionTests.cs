using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests.Hostile;
using Hhs.Actors.Tests.Mesh;
using Hhs.Model.Hashing;
using Hhs.Protocols.Relay;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Relay;

/// <summary>How long a relay keeps objects and files. It restarts at each date, and sweeps only at its start.</summary>
public sealed class RetentionTests : IAsyncLifetime
{
    private readonly MeshNet _net = new();
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-retention").FullName;
    private HhsNode _relay = null!;
    private DateTimeOffset _now;
    private int _starts;

    public async ValueTask InitializeAsync() => await StartOnAsync(day: 0);

    public async ValueTask DisposeAsync()
    {
        await _net.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(0.25)]
    [InlineData(1.5)]
    [InlineData(15)]
    public async Task A_relay_keeps_an_object_for_90_days_after_its_last_use_across_restarts(double day)
    {
        var (album, _, _) = await UploadAsync(isPrivate: false);
        await SyncOnAsync(day, album);
        await RunUntilAsync(day + 89.99);
        Assert.Contains(album, await HostedAsync());
        await RunUntilAsync(day + 92);
        Assert.DoesNotContain(album, await HostedAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_keeps_attachments_of_an_encrypted_object_for_90_days_after_the_last_sync_of_that_object()
    {
        var (album, photo, _) = await UploadAsync(isPrivate: true);
        await SyncOnAsync(day: 30.9, album);
        await RunUntilAsync(day: 120.8);
        Assert.Superset(new HashSet<ContentHash> { album, photo }, await HostedAsync());
        await RunUntilAsync(day: 123);
        await Eventually.Holds(async () => !(await HostedAsync()).Contains(photo), "the photo goes, too");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_keeps_attachments_of_an_unencrypted_object_as_long_as_that_object_refers_to_them_and_is_kept()
    {
        var (album, photo, replaced) = await UploadAsync(isPrivate: false);
        await SyncOnAsync(day: 80, album);
        await RunUntilAsync(day: 169);
        await Eventually.Holds(async () => !(await HostedAsync()).Contains(replaced), "the replaced photo goes");
        Assert.Equal([album, photo], await HostedAsync());
        await RunUntilAsync(day: 203);
        await Eventually.Holds(async () => (await HostedAsync()).Count == 0, "the photo follows its album");
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task By_default_a_relay_keeps_an_unused_object_and_its_photo_until_it_needs_the_room(bool isPrivate)
    {
        var (album, photo, _) = await UploadAsync(isPrivate);
        await RunUntilAsync(day: 200, new());
        Assert.Superset(new HashSet<ContentHash> { album, photo }, await HostedAsync());

        await StartOnAsync(day: 200, new() { ObjectsMax = 1 });
        await using var bob = await _net.StartAsync("bob", new HhsSettings { Peers = [new(_relay.KeyId.Hash, Address)] });
        await MeshNet.NewSet(bob, "new");
        await Eventually.Holds(async () => !(await HostedAsync()).Contains(album), "the album has made room");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_expired_object_whose_drop_was_interrupted_is_not_fetched_again()
    {
        // The relay removes an object first, and its record afterwards.
        var dropped = ContentHash.Of([1]);
        RelayRecord.Save(_relay.Journal, new(dropped, MeshNet.NewKey().KeyId, _now));
        await StartOnAsync(day: 92);
        Assert.Empty(await HostedAsync());
        await Eventually.Holds(() => !RelayRecord.Exists(_relay.Journal, dropped), "its record is removed");
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(365, false)]
    [InlineData(365, true)]
    [InlineData(-365, false)]
    public async Task A_start_with_a_wrong_clock_or_from_an_old_backup_deletes_nothing(int day, bool isReleasedStore)
    {
        var (album, photo, _) = await UploadAsync(isPrivate: true);
        if (isReleasedStore) _relay.Journal.PutSetting(StoreKeys.Retention + "relay", null);
        await StartOnAsync(day);
        Assert.Superset(new HashSet<ContentHash> { album, photo }, await HostedAsync());
        await StartOnAsync(day: 1);
        Assert.Superset(new HashSet<ContentHash> { album, photo }, await HostedAsync());
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(-365)]
    [InlineData(3650)]
    public async Task An_object_that_was_uploaded_while_the_clock_was_wrong_is_kept_for_90_days_and_expires_later(int day)
    {
        await RunUntilAsync(day: 100);
        await StartOnAsync(day);
        var (album, _, _) = await UploadAsync(isPrivate: false);
        await StartOnAsync(day: 100);
        await RunUntilAsync(day: 189);
        Assert.Contains(album, await HostedAsync());
        await RunUntilAsync(day: 192);
        Assert.DoesNotContain(album, await HostedAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_full_relay_makes_no_room_by_dropping_an_object_that_only_an_outage_has_made_old()
    {
        var (album, _, _) = await UploadAsync(isPrivate: false);
        await StartOnAsync(day: 365, new() { ObjectsMax = 1 });
        await using var bob = await _net.StartAsync("bob", new HhsSettings { Peers = [new(_relay.KeyId.Hash, Address)] });
        await MeshNet.NewSet(bob, "new");
        await Eventually.Holds(async () => (await _relay.Peers.HostingAsync()).Refused.Any(one => one.Key == bob.KeyId), "Bob is refused");
        Assert.Contains(album, await HostedAsync());
    }

    // Adds the running time to the store, as a relay would that had run until that day. The relay's own clock stands still, so it adds none.
    private async Task RunUntilAsync(double day, RelayQuotaSettings? quotas = null)
    {
        var retention = new RetentionPeriod(_relay.Journal, "relay", TimeSpan.FromDays(90), pauseMax: TimeSpan.Zero);
        for (var time = _now; time < DateOf(day); time = time.AddDays(0.91)) retention.Advance(time);
        retention.Advance(DateOf(day));
        await StartOnAsync(day, quotas);
    }

    private static DateTimeOffset DateOf(double day) => DateTimeOffset.UnixEpoch.AddDays(20_000 + day);

    private async Task StartOnAsync(double day, RelayQuotaSettings? quotas = null)
    {
        if (_starts++ > 0) await _relay.DisposeAsync();
        _now = DateOf(day);
        quotas ??= new() { Retain = TimeSpan.FromDays(90) };
        var settings = new HhsSettings { Relay = new() { Enabled = true, Quotas = quotas }, DataDirectory = _folder, Clock = new StillClock(_now) };
        _relay = await _net.StartAsync($"relay{_starts}", settings, "ws://127.0.0.1:0");
        await HostedAsync();   // its first sweep is over
    }

    private async Task<(ContentHash Album, ContentHash Photo, ContentHash Replaced)> UploadAsync(bool isPrivate)
    {
        await using var ann = await _net.StartAsync("ann", new HhsSettings { Peers = [new(_relay.KeyId.Hash, Address)] });
        var album = await ann.Objects.CreateAsync<RegisterHandle>(isPrivate ? null : "album", isPrivate);
        var (replaced, photo) = (await SetAsync(), await SetAsync());
        await Eventually.Holds(async () => (await _relay.Objects.ListAsync()).Any(o => o.Id == album.Id && o.Entries >= 3), "the album is uploaded");
        return (album.Id, photo.Id, replaced.Id);

        async Task<Attachment> SetAsync()
        {
            var file = await ann.Attachments.AddAsync(new MemoryStream([1]), "fern.jpg");
            await album.SetAsync(file.ToLiteral());
            await Eventually.Holds(async () => (await _relay.Objects.ListAsync()).Any(o => o.Id == file.Id && o.Entries == 2), "the file is uploaded");
            return file;
        }
    }

    // As a device does on whose day no file is due for a reminder.
    private async Task SyncOnAsync(double day, ContentHash id)
    {
        await RunUntilAsync(day);
        await using var peer = await RawPeer.JoinedAsync(Address, id);
        await Eventually.Holds(async () => (await _relay.Peers.HostedAsync()).Any(o => o.Id == id && o.LastUsed == _now), "the server has seen the use");
    }

    private Uri Address => _relay.Peers.Listening.Single(address => address.Scheme == "ws");

    private async Task<HashSet<ContentHash>> HostedAsync() => [.. (await _relay.Peers.HostedAsync()).Select(o => o.Id)];

    private sealed class StillClock(DateTimeOffset now) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => now;
    }
}
