using System.Text.Json.Nodes;

namespace Hhs.EntityFrameworkCore.Tests.Values;

public sealed class SqliteAppCodeTests(PlantHost host) : AppCodeTests(host, Provider.Sqlite);

[Trait("Category", "Long")]
public sealed class PostgresAppCodeTests(PlantHost host) : AppCodeTests(host, Provider.Postgres);

[Trait("Category", "Long")]
public sealed class MySqlAppCodeTests(PlantHost host) : AppCodeTests(host, Provider.MySql);

/// <summary>One server for all tests of a class. Each test has its own user.</summary>
public sealed class PlantHost : IAsyncDisposable
{
    private TestDatabase? _database;
    private RowsServer<PlantDb>? _server;
    private int _users;

    internal int NextUser() => ++_users;

    internal async Task<RowsServer<PlantDb>> StartAsync(Provider provider)
    {
        if (_server is not null) return _server;
        _database ??= new(provider);
        _server = await new RowsServer<PlantDb>(_database, PlantDb.AddRows).StartAsync();
        await _server.WithDbAsync(db => db.Database.ExecuteSqlRawAsync(PlantDb.TriggerFor(provider)));
        return _server;
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null) await _server.DisposeAsync();
        _database?.Dispose();
    }
}

public abstract class AppCodeTests(PlantHost host, Provider provider) : IClassFixture<PlantHost>
{
    private readonly int _user = host.NextUser();
    private RowsServer<PlantDb> _server = null!;

    [Fact(Timeout = Hang.Test)]
    public async Task A_public_setter_and_the_function_of_CanEdit_run_and_their_exceptions_refuse_the_write()
    {
        var report = new Report { Owner = _user, Email = "a@old" };
        await using var ann = await OfflineDeviceAsync(report);
        await ann.SetAsync(KeyOf(report), "email", "nonsense");
        await ann.SetAsync(KeyOf(report), "units", -5);
        await ann.AddAsync("Report", new() { ["units"] = -5 });
        await ann.AddAsync("Report", new() { ["email"] = null, ["units"] = 2 });
        Assert.Equal(["Email has an invalid value.", "Units cannot be negative.", "Units cannot be negative."], await ann.ReasonsAsync());

        // The start can move only after the end.
        await ChangeAsync(ann, KeyOf(report), new() { ["email"] = "a@new", ["start"] = 20, ["end"] = 30, ["units"] = 3, ["tags"] = new JsonArray("x") });
        Assert.Equal(3, (await ann.ReasonsAsync()).Length);
        var saved = await ReadAsync(report);
        Assert.Equal(("A@NEW", 20, 30, 3, "x"), (saved.Search, saved.Start, saved.End, saved.Units, Assert.Single(saved.Tags)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_edit_that_a_trigger_or_a_setter_drops_is_refused_and_one_that_is_only_trimmed_is_saved()
    {
        Report invoiced = new() { Owner = _user, Title = "invoiced" }, open = new() { Owner = _user, Title = "open" };
        await using var ann = await OfflineDeviceAsync(invoiced, open);
        await ChangeAsync(ann, KeyOf(open), new() { ["title"] = "open ", ["count"] = 1 });
        await ChangeAsync(ann, KeyOf(invoiced), new() { ["notes"] = "gas smell", ["count"] = 1 });
        await ann.SyncAsync();
        await ann.SetAsync(KeyOf(open), "title", "ignored");

        Assert.Equal(["Notes cannot be changed to this value.", "Title cannot be changed to this value."], await ann.ReasonsAsync());
        Assert.Equal((0, 1), ((await ReadAsync(invoiced)).Count, (await ReadAsync(open)).Count));
        Assert.Contains(await ReceiptsAsync(), receipt => receipt.Values?.Contains("gas smell", StringComparison.Ordinal) == true);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_rule_sees_the_owned_and_complex_types_and_the_former_list_in_Before()
    {
        var bare = new Report { Owner = _user, Title = "show" };
        var signed = new Report
        {
            Owner = _user, Title = "show", Signature = new() { By = "Otto", Witness = new("Eve") }, Remarks = { new("a"), new("b") }, Place = new("Ulm"),
            Tags = ["old"],
        };
        await using var ann = await OfflineDeviceAsync(signed, bare);
        await ann.SetAsync(KeyOf(signed), "tags", new JsonArray("new"));
        await ann.Map.RemoveAsync(KeyOf(signed));
        await ann.Map.RemoveAsync(KeyOf(bare));

        Assert.Equal(["Otto/Eve/ab/Ulm/old > Otto/Eve/ab/Ulm/new", "Otto/Eve/ab/Ulm/old > ", "///none/ > "], await ann.ReasonsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Successive_edits_of_a_column_merge_as_one_edit_and_only_the_last_receipt_can_continue_them()
    {
        Report typed = new() { Owner = _user, Notes = "fence" }, undone = new() { Owner = _user, Notes = "gate" };
        await using var ann = await OfflineDeviceAsync(typed, undone);
        foreach (string draft in (string[])["fence two", "fence two pots", "fence two posts"]) await ann.SetAsync(KeyOf(typed), "notes", draft);
        foreach (string draft in (string[])["gate open", "gate"]) await ann.SetAsync(KeyOf(undone), "notes", draft);
        await _server.SaveAsync(db => (db.Find<Report>(typed.Id)!.Notes, db.Find<Report>(undone.Id)!.Notes) = ("fence, ring first", "door"));

        Assert.Empty(await ann.ReasonsAsync());
        Assert.Equal(("fence, ring first| two posts", "door"), ((await ReadAsync(typed)).Notes, (await ReadAsync(undone)).Notes));
        var receipts = await ReceiptsAsync();
        Assert.Equal(2, receipts.Count(receipt => receipt.Hashes!.Contains(':', StringComparison.Ordinal)));
        Assert.DoesNotContain(receipts, receipt => $"{receipt.Hashes}{receipt.Values}".Contains("fence", StringComparison.Ordinal));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_equal_additions_to_a_counter_with_a_merge_function_both_count_and_two_equal_texts_count_once()
    {
        var report = new Report { Owner = _user, Count = 4 };
        await using var ann = await OfflineDeviceAsync(report);
        await ChangeAsync(ann, KeyOf(report), new() { ["count"] = 5, ["notes"] = "same" });
        await _server.SaveAsync(db => (db.Find<Report>(report.Id)!.Count, db.Find<Report>(report.Id)!.Notes) = (5, "same"));

        Assert.Empty(await ann.ReasonsAsync());
        var saved = await ReadAsync(report);
        Assert.Equal((6, "same"), (saved.Count, saved.Notes));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_reference_to_a_base_type_accepts_the_key_of_a_derived_row_in_the_scope()
    {
        Pump own = new() { Owner = _user }, foreign = new() { Owner = 0 };
        await using var ann = await OfflineDeviceAsync(own, foreign);
        string inspection = await ann.AddAsync("Inspection", new() { ["assetId"] = await ann.AddAsync("Pump", []) });
        await ann.SetAsync(inspection, "assetId", $"Pump:{own.Id}");
        await ann.AddAsync("Inspection", new() { ["assetId"] = $"Pump:{foreign.Id}" });
        await ann.AddAsync("Inspection", new() { ["assetId"] = inspection });

        Assert.Equal(["Its Pump was deleted, or is no longer yours.", "AssetId must be the key of a Asset."], await ann.ReasonsAsync());
        await ann.SeesAsync(inspection, "assetId", $"Asset:{own.Id}");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_write_can_refer_for_an_hour_to_a_row_that_left_the_scope_through_the_users_own_write()
    {
        Inspection deleted = At("deleted"), moved = At("moved"), taken = At("taken"), late = At("late");
        object[] sites = [.. ((Inspection[])[deleted, moved, taken, late]).Select(inspection => new Site { Id = inspection.SiteId! })];
        await using var ann = await OfflineDeviceAsync([.. sites, deleted, moved, taken, late]);
        await ann.Map.RemoveAsync($"Inspection:{deleted.Id}");
        await ann.Map.RemoveAsync($"Inspection:{late.Id}");
        await ann.SetAsync($"Inspection:{moved.Id}", "siteId", "Site:deleted");
        foreach (string site in (string[])["Site:moved", "Site:taken"]) await ann.AddAsync("Inspection", new() { ["siteId"] = site });
        await _server.SaveAsync(db => db.Find<Inspection>(taken.Id)!.Owner = 0);

        const string NotYours = "Its Site was deleted, or is no longer yours.";
        Assert.Equal([NotYours], await ann.ReasonsAsync());
        var own = await _server.WithDbAsync(db => db.Set<Inspection>().Where(i => i.Owner == _user).OrderBy(i => i.Id).Select(i => i.SiteId).ToListAsync());
        Assert.Equal(["deleted", "moved"], own);

        var (scope, earlier) = ($"{_user}", _server.Family.UtcNow.AddMinutes(-61));
        await _server.WithDbAsync(db => db.Set<HhsWrite>().Where(w => w.Scope == scope).ExecuteUpdateAsync(set => set.SetProperty(w => w.Time, earlier)));
        await ann.AddAsync("Inspection", new() { ["siteId"] = "Site:late" });
        Assert.Equal([NotYours, NotYours], await ann.ReasonsAsync());

        Inspection At(string site) => new() { Owner = _user, SiteId = site };
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_text_reference_has_its_parents_key_even_if_the_database_ignores_its_case_or_pads_it()
    {
        var inspection = new Inspection { Owner = _user, SiteId = "MILL" };
        await using var ann = await OfflineDeviceAsync(new Site { Id = "mill" }, inspection);
        string key = $"Inspection:{inspection.Id}";
        Assert.Equal([key, "Site:mill"], await ann.KeysAsync());
        Assert.Equal("Site:mill", (string?)(await ann.Map.GetAsync(key))!["siteId"]);

        string fault = await ann.AddAsync("Fault", new() { ["id"] = "leak" });
        await ChangeAsync(ann, key, new() { ["siteId"] = null, ["faultId"] = fault });
        Assert.Empty(await ann.ReasonsAsync());
        await _server.Sync.RefreshAsync(_user);
        await ann.SyncAsync();
        Assert.Equal([fault, key], await ann.KeysAsync());
        Assert.Equal(fault, (string?)(await ann.Map.GetAsync(key))!["faultId"]);
    }

    private async Task<RowsDevice> OfflineDeviceAsync(params object[] rows)
    {
        _server = await host.StartAsync(provider);
        foreach (object row in rows) await _server.SaveAsync(db => db.Add(row));
        var device = await _server.DeviceAsync($"{_user}");
        await device.GoOfflineAsync();
        return device;
    }

    private Task<Report> ReadAsync(Report report) => _server.WithDbAsync(db => db.Set<Report>().SingleAsync(r => r.Id == report.Id));

    private Task<List<HhsWrite>> ReceiptsAsync()
    {
        string scope = $"{_user}";
        return _server.WithDbAsync(db => db.Set<HhsWrite>().Where(write => write.Scope == scope).ToListAsync());
    }

    private static string KeyOf(Report report) => $"Report:{report.Id}";

    private static async Task ChangeAsync(RowsDevice device, string key, JsonObject values) => Assert.NotNull(await device.Map.UpdateAsync(key, item =>
    {
        var changed = item.DeepClone().AsObject();
        foreach (var (name, value) in values) changed[name] = value?.DeepClone();
        return changed;
    }));
}
