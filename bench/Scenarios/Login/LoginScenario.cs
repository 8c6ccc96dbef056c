using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Bench.Peers;
using Hhs.Browser.Tests.Deployed;
using Hhs.Peer;
using Hhs.Peer.App;

namespace Hhs.Bench.Login;

/// <summary>Cost of an app's login: a new device opens a board with and without one, and the server checks the rights of all users again.</summary>
/// <remarks>The devices run a page's code, with their stores in memory. The server's store is on disk.</remarks>
internal static class LoginScenario
{
    public static async Task RunAsync(TextWriter output, int users, int boards, TimeSpan checkEvery)
    {
        var folder = Directory.CreateTempSubdirectory("hhs-bench-");
        var period = checkEvery > TimeSpan.Zero ? checkEvery : TimeSpan.FromMinutes(1);
        var start = OwnProcess.Of("Hhs.Bench", "login-node", folder.FullName, $"{users}", $"{boards}", $"{(int)period.TotalMilliseconds}");
        start.RedirectStandardInput = true;
        using var server = Process.Start(start)!;
        var devices = new ConcurrentBag<TokenDevice>();
        try
        {
            await MeasureOpeningAsync(output, server, devices, users, boards);
            if (checkEvery > TimeSpan.Zero) await MeasureChecksAsync(output, server, checkEvery);
        }
        finally
        {
            server.Kill();
            await server.WaitForExitAsync();
            await Task.WhenAll(devices.Select(device => device.DisposeAsync().AsTask()));
            folder.Delete(recursive: true);
        }
    }

    // The last user of each board is timed, while all others are connected.
    private static async Task MeasureOpeningAsync(TextWriter output, Process server, ConcurrentBag<TokenDevice> devices, int users, int boards)
    {
        using var http = new HttpClient();
        var address = new Uri(await LineAsync(server));
        List<string> invitations = [];
        while (invitations.Count < boards) invitations.Add(await LineAsync(server));
        await Parallel.ForAsync(0, users - boards, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (user, _) => await LogInAsync("editor", user));

        List<(string Row, double Ms)> times = [];
        for (int user = users - boards; user < users; user++)
        {
            string role = user % 2 == 0 ? "editor" : "viewer";
            times.Add(("without a login", await JoinAsync(invitations[user % boards])));
            times.Add((role, await LogInAsync(role, user)));
        }
        var medians = times.GroupBy(time => time.Row, time => time.Ms).Select(row => (row.Key, Ms: row.Order().ElementAt(row.Count() / 2))).ToList();
        output.WriteLine($"| {users} users, {boards} boards: a new device opens {LoginServer.Cards} cards | median, ms | ratio |");
        output.WriteLine("|---|---:|---:|");
        foreach (var (row, ms) in medians) output.WriteLine($"| {row} | {ms:0.0} | {ms / medians[0].Ms:0.0} |");

        Task<double> LogInAsync(string role, int user)
        {
            var device = new TokenDevice(address, $"{role}-{user}", $"boards/{user % boards}");
            devices.Add(device);
            return TimeAsync(() => device.OpenAsync(http), device.Board);
        }
    }

    private static async Task<double> JoinAsync(string invitation)
    {
        await using var peer = new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync);
        return await TimeAsync(async () => await (await peer.Names.JoinAsync(invitation, "board")).WhenHereAsync(), TokenDevice.BoardOf(peer.Device, "board"));
    }

    private static async Task<double> TimeAsync(Func<Task> open, IReplicatedMap<Card> board)
    {
        var clock = Stopwatch.StartNew();
        await open().WaitAsync(Patience);
        while ((await board.ToDictionaryAsync()).Count < LoginServer.Cards)
        {
            if (clock.Elapsed > Patience) throw new TimeoutException("the cards do not come");
            await Task.Delay(1);
        }
        return clock.Elapsed.TotalMilliseconds;
    }

    // Each period has one check of each user. The first one warms up. A period under a minute has an uneven share of the pings.
    private static async Task MeasureChecksAsync(TextWriter output, Process server, TimeSpan period)
    {
        await PeriodAsync("on");
        var (idle, checking) = (await PeriodAsync("off"), await PeriodAsync("on"));
        output.WriteLine($"With {checking.Checks} checks in {period.TotalSeconds} s the server takes {100 * checking.Used / period:0.0} % of a core, "
            + $"and without them {100 * idle.Used / period:0.0} %.");

        async Task<(TimeSpan Used, long Checks)> PeriodAsync(string mode)
        {
            long[] before = await SwitchAsync(mode);
            await Task.Delay(period);
            long[] after = await SwitchAsync(mode);
            return (new(after[0] - before[0]), after[1] - before[1]);
        }

        async Task<long[]> SwitchAsync(string mode)
        {
            await server.StandardInput.WriteLineAsync(mode);
            return [.. (await LineAsync(server)).Split(' ').Select(number => long.Parse(number, CultureInfo.InvariantCulture))];
        }
    }

    private static async Task<string> LineAsync(Process server) =>
        await server.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException("the server has ended");

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);
}
