using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Hhs.EntityFrameworkCore.Tests.Values;

public sealed class SameValueTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Provider.Sqlite, 1)]
    [InlineData(Provider.Postgres, 2)]
    public Task A_value_from_a_device_is_stored_as_the_apps_SaveChanges_stores_it_or_is_refused(Provider provider, int seed) => RunAsync(provider, seed, 2);

    [Theory(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    [InlineData(Provider.Sqlite, 3)]
    [InlineData(Provider.Postgres, 4)]
    public Task Many_values_in_turn_are_stored_as_the_apps_SaveChanges_stores_them_or_are_refused(Provider provider, int seed) => RunAsync(provider, seed, 20);

    private static async Task RunAsync(Provider provider, int seed, int rounds)
    {
        using var database = new TestDatabase(provider);
        await using var server = await new RowsServer<SampleDb>(database, SampleDb.AddRows).StartAsync();
        await using var device = await server.DeviceAsync("1");
        await using var db = database.Open<SampleDb>();
        await db.Database.OpenConnectionAsync();
        var random = new Random(seed);
        var values = new SampleValues(random, ColumnTypes.Of(db.Database));
        List<Twins> columns = [.. ColumnNames.Of(SampleDb.Columns).Select(column => new Twins(column, device, db))];
        List<string> faults = [];

        for (int round = 0; round < rounds && faults.Count == 0; round++)
        {
            foreach (var twins in columns) await twins.WriteOnDeviceAsync(values.Next(twins.Column), isNewRow: random.Next(5) == 0);
            await Eventually.Holds(async () => server.Log.Has(Waits) || await device.Peer.SyncAsync(TimeSpan.FromSeconds(1)), "the writes are decided");
            string? waiting = server.Log.Lines.Select(line => line.Text).FirstOrDefault(text => text.Contains(Waits, StringComparison.Ordinal));
            Assert.True(waiting is null, $"seed {seed}, round {round}: {waiting}");
            await server.Sync.RefreshAsync(1);
            await device.SyncAsync();
            var reasons = (await device.Peer.Rows(device.Name).RejectedAsync()).ToDictionary(row => row.Key, row => row.Reason);
            await device.Peer.DismissRejectedAsync(device.Name);
            foreach (var twins in columns)
            {
                if (await twins.SaveAndCompareAsync(reasons) is { } fault) faults.Add($"round {round}, {fault}");
            }
        }

        Assert.True(faults.Count == 0, $"seed {seed}:\n{string.Join('\n', faults)}");
    }

    private const string Waits = "could not be applied";

    /// <summary>Two rows that get the same values in one column: one from the device, and one from the app's own context.</summary>
    private sealed class Twins(string column, RowsDevice device, SampleDb db)
    {
        private string _key = "";
        private int? _appsId;
        private SampleValue _value = new(null, null);

        public string Column => column;

        public async Task WriteOnDeviceAsync(SampleValue value, bool isNewRow)
        {
            _value = value;
            if (isNewRow) _appsId = null;
            if (_appsId is null) _key = await device.AddAsync(nameof(Sample), new() { [RowColumn.JsonNameOf(column)] = value.Json?.DeepClone() });
            else await device.SetAsync(_key, RowColumn.JsonNameOf(column), value.Json);
        }

        /// <summary>Returns the fault, or null.</summary>
        public async Task<string?> SaveAndCompareAsync(Dictionary<string, string> reasons)
        {
            string written = $"{column} = {_value.Json?.ToJsonString() ?? "null"}";
            bool isSaved = !_value.IsRefused && await TrySaveAsync();
            if (reasons.TryGetValue(_key, out string? reason) == isSaved) return $"{written}: {(isSaved ? reason : "only the device's write is saved")}";
            if (_appsId is not { } appsId) return null;
            string ofApp = await ReadAsync(appsId), ofDevice = await ReadAsync((int)(await device.Map.GetAsync(_key))!["id"]!);
            return ofApp == ofDevice ? null : $"{written}: the app has stored {ofApp}, and the device {ofDevice}";
        }

        private async Task<bool> TrySaveAsync()
        {
            db.ChangeTracker.Clear();
            var row = _appsId is null ? new Sample { Owner = 2 } : await db.Set<Sample>().SingleAsync(s => s.Id == _appsId);
            typeof(Sample).GetProperty(column)!.SetValue(row, _value.OfApp);
            if (_appsId is null) db.Add(row);
            await using var transaction = await db.Database.BeginTransactionAsync();
            try
            {
                await db.SaveChangesAsync();
                await db.Entry(row).ReloadAsync();
            }
            // A value that the app cannot load again counts as not saved.
            catch (Exception error) when (error is DbUpdateException or OverflowException)
            {
                return false;
            }
            await transaction.CommitAsync();
            _appsId = row.Id;
            return true;
        }

        private async Task<string> ReadAsync(int id)
        {
            Func<string, string> quoted = db.GetService<ISqlGenerationHelper>().DelimitIdentifier;
            string sql = $"select {ColumnTypes.Of(db.Database).AsText(quoted(column))} from {quoted(nameof(Sample))} where {quoted("Id")} = {{0}}";
            return Assert.Single(await db.Database.SqlQueryRaw<string>(sql, id).ToListAsync());
        }
    }
}
