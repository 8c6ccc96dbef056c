using Hhs.Node.Demo.Nodes;

namespace Hhs.Node.Demo;

/// <summary><c>hhs demo --scenario box-office</c>: offices sell the same seats offline. A space decides, and names the winner of each lost sale.</summary>
/// <param name="stage">The stage.</param>
/// <param name="seats">The number of seats, beside one that the theatre keeps.</param>
/// <param name="seed">Decides which office sells which seats, and where the kill falls.</param>
internal sealed partial class BoxOfficeDemo(DemoStage stage, int seats, int seed)
{
    private readonly DemoNode _theatre = stage.Add("theatre");
    private readonly DemoNode[] _offices = [stage.Add("office 1"), stage.Add("office 2"), stage.Add("office 3")];
    private readonly DemoNode _oldStore = stage.Add("office 1's old store");
    private readonly Random _random = new(seed);
    private readonly List<string> _problems = [];
    private readonly List<Loss> _losses = [];
    private SpaceAccount _account = null!;
    private BoxOfficeLedger _ledger = null!;
    private string[] _headsBeforeSeal = [];
    private int _versions;

    private DemoNode[] All => [_theatre, .. _offices];

    private IEnumerable<string> Seats => Enumerable.Range(1, seats).Select(number => $"{number}");

    private int Programmes => seats * 6 / 10;

    private int SalesEach => seats / 2;

    public async Task<int> RunAsync()
    {
        stage.Metered = [.. All, _oldStore];
        stage.Say($"--seed {seed} makes the same choices again.");
        await stage.PhaseAsync("open", $"A theatre lets three box offices sell {seats} seats and {Programmes} programmes. Then all go offline.", OpenAsync);
        await stage.PhaseAsync("sell apart", "Each office sells half of the seats. One is killed in the middle, restarts, and goes on.", SellOfflineAsync);
        await stage.PhaseAsync("meet", "They meet, and each rolls the same sales back.", MeetAsync);
        await stage.PhaseAsync("answer", "The theatre prints more programmes. The offices retry lost sales, or sell another seat.", AnswerAsync);
        await stage.PhaseAsync("seal", "The theatre makes all that it knows final.", SealAsync);
        await stage.PhaseAsync("back-dated", "A copy of office 1's store, from before the first sale, sells seats that others have sold.", BackdateAsync);
        await stage.PhaseAsync("revoke", "Office 3 sells the last seat offline, while the theatre revokes its permission.", RevokeAsync);
        await stage.PhaseAsync("check", "Every node shows the stock in the versions of the past.", CheckAsync);
        return End();
    }

    // The first precondition asks for the seat, the second for a programme.
    private static string Sale(string seat, string owner, bool withProgramme = false)
    {
        string sale = $"tx house --on-conflict review --require 'seats absent {seat}' --do 'seats set {seat}={owner}'";
        return withProgramme ? $"{sale} --require 'stock atLeast 1' --do 'stock add -1'" : sale;
    }

    private async Task OpenAsync()
    {
        await All.EachAsync(node => node.StartAsync());
        var created = await _theatre.DoAsync("create space house --cap sell --cap manage --require transact=sell --require member=manage --require op=manage");
        await _theatre.WriteAsync("member house seats record");
        await _theatre.WriteAsync($"member house stock counter --initial {Programmes}");
        // The first office gets its permission first, so its sales go before those of the others.
        foreach (var office in _offices)
        {
            await _theatre.WriteAsync($"enroll house {office.PublicKey}");
            await _theatre.WriteAsync($"grant house {office.KeyId} sell");
        }
        await All.MeetAsync($"{created.Last.Text("id")} --name house");
        await AgreeAsync(All);
        await CopyStoreAsync();
        await All.CutOffAsync(All);
    }

    private Task SellOfflineAsync()
    {
        var victim = _offices[_random.Next(_offices.Length)];
        return _offices.EachAsync(office =>
        {
            var chosen = Seats.OrderBy(_ => _random.Next()).Take(SalesEach);
            string[] sales = [.. chosen.Select((seat, i) => Sale(seat, $"{office.Name} no. {i + 1}", withProgramme: _random.Next(5) > 0))];
            return office == victim ? SellThroughKillAsync(office, sales, killAfter: _random.Next(1, sales.Length)) : SellAsync(office, sales);
        });
    }

    // Answers how many sales were committed. MeetAsync finds those that should have been.
    private static async Task<int> SellAsync(DemoNode office, string[] sales)
    {
        int sold = 0;
        foreach (string sale in sales.TakeWhile(_ => office.IsRunning))
        {
            if ((await office.TryWriteAsync(sale)).IsOk) sold++;
        }
        return sold;
    }

    private async Task SellThroughKillAsync(DemoNode office, string[] sales, int killAfter)
    {
        var selling = SellAsync(office, sales);
        while (office.AcknowledgedCount < killAfter && !selling.IsCompleted) await Task.Delay(1, stage.Cancel);
        await office.KillAsync();
        await selling;
        int acknowledged = office.AcknowledgedCount;
        await office.StartAsync();

        // It does not know how far it came. The sales that it has made are refused, since their seats are taken.
        int again = await SellAsync(office, sales);
        stage.Say($"{office.Name} was killed after {acknowledged} acknowledged sales, and made the missing {again} after its restart.");
        Must(again <= sales.Length - acknowledged, $"{office.Name} lost sales that were acknowledged");
    }

    private async Task MeetAsync()
    {
        foreach (var office in _offices)
        {
            await AgreeAsync([office]);
            bool isAlone = _ledger.Sales.All(sale => sale.Entry.IsLive && OfficeOf(sale) == office);
            Must(isAlone && _ledger.Sales.Count == SalesEach, $"{office.Name} does not stand as if it had sold alone");
        }
        await All.MeetAsync("house");
        await AgreeAsync(All);
        Must(_ledger.Sales.Count == _offices.Length * SalesEach, $"{_ledger.Sales.Count} sales are known, {_offices.Length * SalesEach} were made");
        Must(_account.Entries.All(entry => !entry.Final), "something is final before the seal");
        foreach (var lost in _ledger.Sales.Where(sale => sale.IsLost))
        {
            bool wasTaken = lost.Entry.Failed == 0;
            var winner = lost.Entry.Winners.Select(SaleOf).FirstOrDefault();
            bool isRightWinner = winner is { Entry.IsLive: true } && (!wasTaken || winner.Seat == lost.Seat);
            Must(isRightWinner, $"no winner is named to {lost.Owner}, who lost seat {lost.Seat}");
            _losses.Add(new(OfficeOf(lost), lost, wasTaken ? winner : null));
        }
        await _theatre.DoAsync("review house");
        int taken = _losses.Count(loss => loss.To is not null);
        stage.Say($"{_losses.Count} of {_ledger.Sales.Count} sales are rolled back: {taken} seats were taken, {_losses.Count - taken} got no programme.");
    }

    private async Task AnswerAsync()
    {
        int missing = _losses.Count(loss => loss.To is null);
        if (missing > 0) await _theatre.WriteAsync($"tx house --do 'stock add {missing}'");
        await AgreeAsync(All);
        if (_losses.FirstOrDefault(loss => loss.To is not null) is { } first)
        {
            string? why = (await first.Office.TryWriteAsync($"resolve house {first.Sale.Entry.Entry} retry")).Refusal;
            Must(why is not null, $"the retry for seat {first.Sale.Seat}, which is sold, was taken");
            stage.Say($"{first.Sale.Owner} tries again for seat {first.Sale.Seat}, and is refused: {why}.");
        }

        // A seat that was lost for want of a programme may have been sold without one since, or be wanted twice.
        var taken = _ledger.Owners.Keys.ToHashSet();
        foreach (var loss in _losses) loss.IsRetried = loss.To is null && taken.Add(loss.Sale.Seat);
        foreach (var (loss, seat) in _losses.Where(loss => !loss.IsRetried).Zip(Seats.Except(taken))) loss.NewSeat = seat;

        foreach (var loss in _offices.SelectMany(LossesOf))
        {
            await loss.Office.WriteAsync($"resolve house {loss.Sale.Entry.Entry} {(loss.IsRetried ? "retry" : "dismiss")}");
            if (loss.NewSeat is { } seat) await loss.Office.WriteAsync(Sale(seat, $"{loss.Sale.Owner} (moved)"));
        }
        await AgreeAsync(All);
        Must(_losses.All(loss => SaleOf(loss.Sale.Entry.Entry)!.IsRetried == loss.IsRetried), "the retries that are committed are not those that were made");
    }

    private async Task SealAsync()
    {
        _headsBeforeSeal = _account.Shown.Texts("frontier");
        await _theatre.WriteAsync("seal house");
        await AgreeAsync(All);
        Must(_account.Entries.All(entry => entry.Final), "something is not final after the seal");
    }

    private async Task CheckAsync()
    {
        var totals = await Task.WhenAll(All.Select((node, i) => _account.PastTotalsAsync(node, "house", "stock", new Random(seed + i))));
        _versions = totals.Sum(ofNode => ofNode.Count);
        long? lowest = totals.Min(ofNode => ofNode.Min());
        Must(lowest >= 0, $"there were {lowest} programmes in a version of the past");
        int missing = All.Append(_oldStore).SelectMany(node => node.Acknowledged).Except(_account.Entries.Select(entry => entry.Entry)).Count();
        Must(missing == 0, $"{missing} acknowledged entries are missing");
    }

    private async Task AgreeAsync(DemoNode[] nodes)
    {
        _account = await SpaceAccount.AgreeAsync(nodes, "house");
        _ledger = new(_account, Programmes);
        foreach (string problem in _ledger.Problems) Must(false, problem);
    }

    private TicketSale? SaleOf(string entry) => _ledger.Sales.Find(sale => sale.Entry.Entry == entry);

    private DemoNode OfficeOf(TicketSale sale) => All.Single(node => node.KeyId == sale.Entry.Author);

    private List<Loss> LossesOf(DemoNode office) => _losses.FindAll(loss => loss.Office == office);

    private void Must(bool holds, string otherwise)
    {
        if (holds || _problems.Contains(otherwise)) return;
        _problems.Add(otherwise);
        stage.Say($"WRONG: {otherwise}");
    }
}
