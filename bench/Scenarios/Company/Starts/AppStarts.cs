using System.Diagnostics;
using Hhs.Bench.Peers;

namespace Hhs.Bench.Company;

/// <summary>Times the two apps of <see cref="ListApps"/>, from the start of a new process to its list. Their files are in the system's cache.</summary>
internal sealed class AppStarts(Report report, CompanyServer server, MeasuredMap map) : IDisposable
{
    private readonly DirectoryInfo _peerFolder = Directory.CreateTempSubdirectory("peer-"), _sqliteFolder = Directory.CreateTempSubdirectory("sqlite-");

    /// <summary>The size of the store of <c>HhsPeer</c>.</summary>
    public double StoreMegabytes => Megabytes(_peerFolder);

    /// <summary>Runs the first sync of <c>HhsPeer</c>.</summary>
    public Task<Visit> SyncAsync() => StartPeerAsync(map.Items);

    /// <summary>Runs the baseline's download and the next starts of both apps, and prints all rows.</summary>
    public async Task CompareAsync(Visit firstSync, int starts)
    {
        var download = await StartSqliteAsync(new Uri(server.AddressFor(0), "download").AbsoluteUri);
        firstSync.RequireSameList(download);
        Print("first sync", firstSync, download, map.AppAim);
        report.Row("app, store MB", StoreMegabytes, "", Baseline, Megabytes(_sqliteFolder));

        var (ours, baseline) = await Visit.CompareAsync(starts, () => StartPeerAsync(itemsToSync: 0), () => StartSqliteAsync(download: ""));
        Print("next start", ours, baseline, aim: "4x");
    }

    public void Dispose()
    {
        _peerFolder.Delete(recursive: true);
        _sqliteFolder.Delete(recursive: true);
    }

    private void Print(string work, Visit ours, Visit baseline, string aim)
    {
        report.Row($"app, {work}, ms", ours.Shown, aim, Baseline, baseline.Shown);
        report.Row($"app, {work}, peak MiB", ours.PeakMiB, "", Baseline, baseline.PeakMiB);
    }

    private Task<Visit> StartPeerAsync(int itemsToSync) =>
        StartAsync("list-peer", _peerFolder.FullName, server.AddressFor(0).AbsoluteUri, map.Name, $"{itemsToSync}");

    private Task<Visit> StartSqliteAsync(string download) => StartAsync("list-sqlite", _sqliteFolder.FullName, download);

    private static async Task<Visit> StartAsync(params string[] command)
    {
        var start = OwnProcess.WithDefaultSettings(command);
        var clock = Stopwatch.StartNew();
        using var process = new ColdProcess(start);
        string[] titles = (await process.LineAsync()).Split(';');
        double elapsed = clock.Elapsed.TotalMilliseconds;
        return new(elapsed, elapsed, titles, PeakMiB: (await process.FiguresAsync())[0]);
    }

    private static double Megabytes(DirectoryInfo folder) => folder.EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length) / 1e6;

    private const string Baseline = "SQLite";
}
