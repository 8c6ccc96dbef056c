using System.Globalization;
using Hhs.Hosting.Tests;

namespace Hhs.EntityFrameworkCore.Tests.Sample;

/// <summary>The server, the tables and the two carers' phones of samples/HomeCare, with the demo's rows.</summary>
/// <remarks>Carer A has the visits 1, 2, 4 and 5, with the clients 1, 2, 1 and 4. Carer B has visit 3, with client 3.</remarks>
internal sealed class CareDay : IAsyncDisposable
{
    private readonly DataFolder _folder;
    private CareServer? _server;

    public CareDay(Provider provider)
    {
        Platform.NeedsUnix("SIGKILL");
        (Tables, _folder) = (new(provider), new());
        (A, B) = (NewPhone("phone-a", "1"), NewPhone("phone-b", "2"));
    }

    public CareTables Tables { get; }

    public CareServer Server => _server!;

    public CarePhone A { get; }

    public CarePhone B { get; }

    /// <summary>Midnight before the demo's visits.</summary>
    public DateTime Date { get; private set; }

    public string Folder => _folder.Path;

    public CarePhone NewPhone(string name, string carer) => new(Path.Combine(Folder, name), carer);

    public async Task BeginAsync()
    {
        await StartServerAsync();
        Tables.AddAudit();
        Date = DateTime.Parse(Tables.Sql("select Start from Visits where Id = 1"), CultureInfo.InvariantCulture).Date;
        await Task.WhenAll(A.SyncAsync(Server), B.SyncAsync(Server));
    }

    /// <summary>Starts the app, after killing its previous process. The phones do not follow by themselves.</summary>
    public async Task StartServerAsync(params string[] settings)
    {
        KillServer();
        _server = await CareServer.StartAsync(Folder, [Tables.Setting, $"DemoPassword={CareServer.Password}", "CompareEvery=00:00:00.3", .. settings]);
        await _server.LogInAsync("office");
    }

    public void KillServer()
    {
        _server?.Dispose();
        _server = null;
    }

    /// <summary>Edits a visit at the office's endpoint.</summary>
    public Task PatchAsync(int visit, object edit) => Server.SendAsync(HttpMethod.Patch, $"/visits/{visit}", edit);

    /// <summary>Brings the map of carer A up to date, also while she is offline.</summary>
    public async Task CompareAsync(int times = 1)
    {
        for (int i = 0; i < times; i++) await Server.ProbeAsync("compare/1");
    }

    /// <summary>Waits for a value, and shows the last one if it does not come.</summary>
    public static async Task ExpectAsync(string expected, Func<Task<string?>> read)
    {
        string? found = null;
        var error = await Record.ExceptionAsync(() => Eventually.Holds(async () => (found = await read()) == expected, expected));
        if (error is not null) throw new InvalidOperationException($"expected '{expected}', but found '{found}'", error);
    }

    public async ValueTask DisposeAsync()
    {
        await A.DisposeAsync();
        await B.DisposeAsync();
        KillServer();
        Tables.Dispose();
        _folder.Dispose();
    }
}
