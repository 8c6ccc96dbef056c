using Hhs.Actors;
using Hhs.Model.Hashing;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A user's writes beyond <see cref="HhsLoginOptions.DailyBytesMax"/> stay on her devices.</summary>
public sealed class QuotaTests
{
    private const int BytesMax = 20_000, Count = 30;

    private readonly NoonClock _clock = new();

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(true), InlineData(false)]
    public async Task Writes_beyond_the_quota_wait_until_the_next_day_and_other_users_go_on(bool isChecked)
    {
        await using var server = await StartAsync(isChecked);
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await WriteTooMuchAsync(ann);

        await using var eve = await UserDevice.LogInAsync(server, "eve");
        await eve.SaveAsync("eve");
        Assert.InRange(await server.Boards["a"].CountAsync(), 2, Count);
        Assert.Single(server.Log.Lines, line => line.Text.Contains(nameof(HhsLoginOptions.DailyBytesMax), StringComparison.Ordinal));

        _clock.Days++;
        Assert.Empty((await ann.WhenAsync(state => state.Unsaved == 0)).RejectedWrites);
        Assert.Equal(Count + 1, await server.Boards["a"].CountAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_quota_covers_all_devices_of_a_user_and_survives_a_restart()
    {
        using var folder = new DataFolder();
        await using (var first = await StartAsync(isChecked: true, folder))
        await using (var phone = await UserDevice.LogInAsync(first, "ann"))
            await WriteTooMuchAsync(phone);

        await using var server = await StartAsync(isChecked: true, folder);
        await using var laptop = await UserDevice.LogInAsync(server, "ann");
        await (await laptop.OpenAsync()).PutAsync("late", new("late"));
        await WhenOverQuotaAsync(laptop);
        Assert.Null(await server.Boards["a"].GetAsync("late"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_connected_device_whose_key_has_lost_its_owner_is_still_limited()
    {
        await using var server = await StartAsync(isChecked: false);
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await ann.OpenAsync();
        // The sign-out of a copy removes this record.
        new LoginRecords(server.Node.Journal).SetOwner(ann.Peer.Identity.KeyId, null);

        await WriteTooMuchAsync(ann);
        Assert.InRange(await server.Boards["a"].CountAsync(), 0, Count - 1);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task An_attachment_beyond_the_quota_stays_unsaved_and_the_warning_names_its_user()
    {
        await using var server = await StartAsync(isChecked: false);
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var file = await ann.AttachAsync(1 << 20);
        await (await ann.OpenAsync()).PutAsync("plan", new("plan", File: file));

        await WhenOverQuotaAsync(ann);
        Assert.InRange(server.Node.Journal.BytesOf(file.Id), 0, 1 << 19);
        Assert.Single(server.Log.Lines, line => line.Text.StartsWith("The user 'ann' has written", StringComparison.Ordinal));
    }

    // The server records a file's collections only when its download has ended or has timed out.
    [Fact(Timeout = Hang.Test)]
    public async Task A_device_hears_that_the_quota_stops_a_file_before_the_server_has_a_record_of_that_file()
    {
        await using var server = await StartAsync(isChecked: false);
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await ann.SaveAsync("plan", await ann.AttachAsync());

        server.Users.Report(new(ann.Peer.Identity.KeyId, "", CheckOutcome.OverQuota, ContentHash.Of("arriving"u8).ToBytes()));
        await ann.WhenAsync(state => state.Trouble?.Contains("daily limit", StringComparison.Ordinal) == true);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_restored_server_takes_saved_writes_back_beyond_the_quota()
    {
        using var folder = new DataFolder();
        using var backup = new DataFolder();
        var store = new MemoryJournal();
        await using (var first = await StartAsync(isChecked: true, folder))
        await using (var before = await UserDevice.LogInAsync(first, "ann", store))
            await before.SaveAsync("first");
        foreach (string file in Directory.GetFiles(folder.Path)) File.Copy(file, Path.Combine(backup.Path, Path.GetFileName(file)));
        await using var lost = await StartAsync(isChecked: true, folder, bytesMax: long.MaxValue);
        await using var ann = await UserDevice.LogInAsync(lost, "ann", store);
        await WriteAsync(ann);
        await ann.SavedAsync();
        await ann.LeaveAsync();

        await using var restored = await StartAsync(isChecked: true, backup);
        await ann.ComeBackAsync(restored);
        await Eventually.Holds(async () => await restored.Boards["a"].CountAsync() == Count + 1, "the server has all writes again");
    }

    private Task<TeamServer> StartAsync(bool isChecked, DataFolder? folder = null, long bytesMax = BytesMax)
    {
        var server = isChecked ? new TeamServer { Collections = hhs => hhs.AddMaps<Card>("boards").Check(() => (string?)null) } : new TeamServer();
        return server.StartAsync((builder, _) =>
        {
            builder.Services.AddSingleton<TimeProvider>(_clock).Configure<HhsLoginOptions>(options => options.DailyBytesMax = bytesMax);
            if (folder is not null) builder.Configuration["Hhs:data-directory"] = folder.Path;
        });
    }

    private static async Task WriteTooMuchAsync(UserDevice device)
    {
        await WriteAsync(device);
        await WhenOverQuotaAsync(device);
    }

    // The writes take about one and a half times the quota.
    private static async Task WriteAsync(UserDevice device)
    {
        var cards = await device.OpenAsync();
        for (int i = 0; i < Count; i++) await cards.PutAsync($"{i}", new(new('x', 500)));
    }

    private static Task WhenOverQuotaAsync(UserDevice device) =>
        device.WhenAsync(state => state.Unsaved > 0 && state.Trouble?.Contains("daily limit", StringComparison.Ordinal) == true);

    /// <summary>A clock that starts at noon of a past day, so that no test passes midnight by itself.</summary>
    private sealed class NoonClock : TimeProvider
    {
        private readonly DateTimeOffset _noon = new(DateTime.UtcNow.Date.AddDays(-3).AddHours(12));

        public int Days { get; set; }

        public override DateTimeOffset GetUtcNow() => _noon.AddDays(Days);
    }
}
