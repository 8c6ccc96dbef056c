using System.Diagnostics;
using System.Net.Http.Json;
using System.Text.Json;
using Hhs.CompanyApp;
using Hhs.Peer;
using Microsoft.Data.Sqlite;

namespace Hhs.Bench.Company;

/// <summary>The processes that <see cref="AppStarts"/> times. Each prints the first 20 titles, and then its peak memory.</summary>
internal static class ListApps
{
    /// <summary>Reads the list from an <see cref="HhsPeer"/>. If <paramref name="itemsToSync"/> is not 0, it first waits for that many items.</summary>
    public static async Task ShowFromPeerAsync(TextWriter output, string folder, Uri server, string name, int itemsToSync)
    {
        await using var peer = new HhsPeer { Folder = folder, Server = server, Token = _ => Task.FromResult<string?>("app-user") };
        var map = peer.Map(name, CompanyJson.Default.Item);
        if (itemsToSync > 0)
        {
            await map.CountAsync();   // Only an open collection syncs.
            await peer.SyncAsync(TimeSpan.FromMinutes(10));
            if (await map.CountAsync() != itemsToSync) throw new InvalidOperationException("items are missing after the first sync");
        }
        var list = await map.OrderBy(item => item.Title).Take(PageSize).ToListAsync();
        Print(output, list.Select(row => row.Value));
    }

    /// <summary>Reads the list from an indexed table. If <paramref name="download"/> has an address, it first fills the table from there.</summary>
    public static async Task ShowFromSqliteAsync(TextWriter output, string folder, string download)
    {
        using var database = new SqliteConnection($"Data Source={Path.Combine(folder, "app.db")}");
        database.Open();
        if (download != "") await DownloadAsync(database, download);

        using var select = new SqliteCommand($"select json from items order by title limit {PageSize}", database);
        using var rows = select.ExecuteReader();
        List<Item> list = [];
        while (rows.Read()) list.Add(JsonSerializer.Deserialize(rows.GetString(0), CompanyJson.Default.Item)!);
        Print(output, list);
    }

    private static async Task DownloadAsync(SqliteConnection database, string address)
    {
        using var http = new HttpClient();
        var items = await http.GetFromJsonAsync(address, CompanyJson.Default.DictionaryStringItem);
        using var transaction = database.BeginTransaction();
        using var create = new SqliteCommand(Schema, database, transaction);
        create.ExecuteNonQuery();

        using var insert = new SqliteCommand("insert into items values ($key, $title, $json)", database, transaction);
        var keyParameter = insert.Parameters.Add("$key", SqliteType.Text);
        var titleParameter = insert.Parameters.Add("$title", SqliteType.Text);
        var jsonParameter = insert.Parameters.Add("$json", SqliteType.Text);
        foreach (var (key, item) in items!)
        {
            keyParameter.Value = key;
            titleParameter.Value = item.Title;
            jsonParameter.Value = JsonSerializer.Serialize(item, CompanyJson.Default.Item);
            insert.ExecuteNonQuery();
        }
        transaction.Commit();
    }

    private static void Print(TextWriter output, IEnumerable<Item> list)
    {
        output.WriteLine(string.Join(';', list.Select(item => item.Title)));
        using var self = Process.GetCurrentProcess();
        output.WriteLine(self.PeakWorkingSet64 >> 20);
    }

    private const int PageSize = 20;
    private const string Schema = "create table items (key text primary key, title text, json text); create index titles on items (title)";
}
