using Hhs.Bench.Peers;
using Hhs.Groups.Tests.Forgetting;
using Hhs.Model.Tests;

namespace Hhs.Bench.GroupAims;

/// <summary>Lets one <see cref="GroupLife"/> run to its end, and measures its replicas, its real stores, and new apps.</summary>
internal sealed class LifeFigures
{
    private readonly List<SplitCost> _newcomers = [];

    /// <summary>The processor seconds of all simulated nodes in each tenth of the life.</summary>
    public List<double> Tenths { get; } = [];

    /// <summary>A newcomer's milliseconds, as the mean of several moments, because they depend on the age of the newest base.</summary>
    public SplitCost Newcomer => new(_newcomers.Average(cost => cost.Roster), _newcomers.Average(cost => cost.Rest));

    public SplitCost Start { get; private set; }

    public SplitCost RelayBytes { get; private set; }

    public SplitCost DeviceBytes { get; private set; }

    public SplitCost RelayDisk { get; private set; }

    public SplitCost DeviceDisk { get; private set; }

    public Figures AppFirstSync { get; } = new();

    public Figures AppNextStart { get; } = new();

    public static async Task<LifeFigures> MeasureAsync(TextWriter output, LifeShape shape, string folder)
    {
        var (figures, life) = (new LifeFigures(), new GroupLife(shape));
        using var relay = new AgedStore(Path.Combine(folder, "relay"), life.Network.Relay, life.Network.Create);
        using var device = new AgedStore(Path.Combine(folder, "device"), life.Device, life.Network.Create);
        figures.Live(life, shape, [relay, device]);
        var roster = life.Device.Roster;
        output.WriteLine($"{shape}: {roster.Line.Count:N0} seals in the roster, {roster.Chapters.Count:N0} chapters, {roster.Bases.Count:N0} bases. "
            + $"Its tenths took {string.Join(", ", figures.Tenths.Select(seconds => $"{seconds:0.0}"))} s.");

        (figures.RelayBytes, figures.DeviceBytes) = (LifeProbe.BytesOf(life.Network.Relay), LifeProbe.BytesOf(life.Device));
        (figures.RelayDisk, figures.DeviceDisk) = (Split(await relay.FinishAsync()), Split(await device.FinishAsync()));
        await figures.MeasureAppsAsync(life, relay, folder);
        return figures;

        static SplitCost Split((long Whole, long OnlyRoster) bytes) => new(bytes.OnlyRoster, bytes.Whole - bytes.OnlyRoster);
    }

    private void Live(GroupLife life, LifeShape shape, AgedStore[] stores)
    {
        var clock = ThreadTime.Start();
        var probe = new LifeProbe(life, () => clock.Elapsed.TotalMilliseconds);
        int probeEvery = Math.Clamp(shape.Items / (2 * Moments), 1, TransactionsBetweenMoments), commitEvery = Math.Max(1, shape.Transactions / Commits);
        Tenths.AddRange(new double[10]);
        for (int done = 1; done <= shape.Transactions; done++)
        {
            var before = clock.Elapsed;
            life.RunUntil(done);
            Tenths[(int)(10L * (done - 1) / shape.Transactions)] += (clock.Elapsed - before).TotalSeconds;
            if (done % commitEvery == 0) Array.ForEach(stores, store => store.Commit());
            int left = shape.Transactions - done;
            if (left % probeEvery == 0 && left / probeEvery <= Moments) _newcomers.Add(probe.MeasureNewcomer());
        }
        _newcomers.RemoveAt(0);   // The first warms up.
        Start = probe.MeasureStart(runs: 100);
    }

    private async Task MeasureAppsAsync(GroupLife life, AgedStore relay, string folder)
    {
        await using var node = await relay.StartAsync();
        var id = life.Network.Create.Hash;
        string invitation = await (await node.FollowAsync(id)).Host.InviteAsync(id, life.OpenLink, default);
        int items = life.Device.FinalSeats.Count;
        for (int round = 0; round < AppRounds; round++)
        {
            string store = Path.Combine(folder, $"app-{round}");
            AppFirstSync.Add(await RunAsync(store, invitation));
            AppNextStart.Add(await RunAsync(store));
        }

        async Task<double> RunAsync(params string[] arguments)
        {
            using var app = new ColdProcess(OwnProcess.WithDefaultSettings(["group-years-app", .. arguments]));
            double[] figures = await app.FiguresAsync();
            return figures[1] >= items ? figures[0] : throw new InvalidOperationException($"the app shows {figures[1]} of {items} items");
        }
    }

    // Together the moments span the time between two bases of the fresh group.
    private const int Moments = 6, TransactionsBetweenMoments = Groups.BaseRenewal.WorkMin / Moments;
    private const int Commits = 1_000, AppRounds = 3;
}
