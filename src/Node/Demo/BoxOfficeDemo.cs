namespace Hhs.Node;

/// <summary>
/// <c>hhs demo box-office</c>: offices sell the same seats offline, as transactions in a space.
/// The space rolls back the conflicting sales, and names the winner for each.
/// </summary>
/// <param name="stage">Provides the nodes and the output.</param>
/// <param name="seats">The number of seats, not counting one seat that the theatre reserves.</param>
/// <param name="seed">The random seed that decides which office sells which seats, and when an office is killed.</param>
internal sealed class BoxOfficeDemo(DemoStage stage, int seats, int seed)
{
    private readonly DemoNode _theatre = stage.Add("theatre");
    private readonly DemoNode[] _offices = [stage.Add("office 1"), stage.Add("office 2"), stage.Add("office 3")];
    private readonly DemoNode _oldStore = stage.Add("office 1's old store");
    private readonly Random _random = new(seed);
    private readonly List<string> _problems = [];
    private readonly List<Loss> _losses = [];
    private SpaceDump _dump = null!;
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
        stage.Announce($"--seed {seed} makes the same choices again.");
        await stage.PhaseAsync("open", $"A theatre lets three box offices sell {seats} seats and {Programmes} programmes. Then all go offline.", OpenAsync);
        await stage.PhaseAsync("sell apart", "Each office sells half of the seats. One is killed in the middle, restarts, and goes on.", SellOfflineAsync);
        await stage.PhaseAsync("meet", "They meet, and each rolls the same sales back.", MeetAsync);
        await stage.PhaseAsync("answer", "The theatre prints more programmes. The offices retry lost sales, or sell another seat.", ResolveLossesAsync);
        await stage.PhaseAsync("seal", "The theatre makes all that it knows final.", SealAsync);
        await stage.PhaseAsync("back-dated", "A copy of office 1's store, from before the first sale, sells seats that others have sold.", BackdateAsync);
        await stage.PhaseAsync("revoke", "Office 3 sells the last seat offline, while the theatre revokes its permission.", RevokeAsync);
        await stage.PhaseAsync("check", "Every node shows the stock in the versions of the past.", CheckAsync);
        return PrintResult();
    }

    // Returns the command line that sells a theatre seat. The transaction requires the seat to be free.
    // With a programme (the printed booklet), it also requires one to be in stock.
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
        // The order of these grants matters. When two sales are concurrent, the seller with the earlier grant comes first.
        // So the first office wins its conflicts.
        foreach (var office in _offices)
        {
            await _theatre.WriteAsync($"permissions enroll house {office.PublicKey}");
            await _theatre.WriteAsync($"permissions grant house {office.KeyId} sell");
        }
        await All.ConnectAllAsync($"{created.Last.Text("id")} --name house");
        await AgreeAsync(All);
        await CopyStoreAsync();
        await All.DisconnectAsync(All);
    }

    // Copies the first office's store, as a thief might. A later phase uses this old copy to write back-dated sales.
    // The office's process is killed first, so that the files do not change while they are copied.
    private async Task CopyStoreAsync()
    {
        var office = _offices[0];
        await office.BytesSentAsync();
        await office.KillAsync();
        stage.Screen.EchoCommand(office.Name, $"cp -r {Path.GetFileName(office.Folder)} {Path.GetFileName(_oldStore.Folder)}");
        foreach (string file in Directory.GetFiles(office.Folder, "*", SearchOption.AllDirectories).Except([ControlServer.PathIn(office.Folder)]))
        {
            string copy = Path.Combine(_oldStore.Folder, Path.GetRelativePath(office.Folder, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
        await office.StartAsync();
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

    // Returns the number of committed sales. MeetAsync checks later that no sale is missing.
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

        // After the crash, the office does not know which sales were stored, so it repeats all of them.
        // A sale that was already stored is refused this time, because its seat is taken.
        int again = await SellAsync(office, sales);
        stage.Announce($"{office.Name} was killed after {acknowledged} acknowledged sales, and made the missing {again} after its restart.");
        Check(again <= sales.Length - acknowledged, $"{office.Name} lost sales that were acknowledged");
    }

    private async Task MeetAsync()
    {
        foreach (var office in _offices)
        {
            await AgreeAsync([office]);
            bool isAlone = _ledger.Sales.All(sale => sale.Entry.IsLive && OfficeOf(sale) == office);
            Check(isAlone && _ledger.Sales.Count == SalesEach, $"{office.Name} should have exactly its own sales, all committed");
        }
        await All.ConnectAllAsync("house");
        await AgreeAsync(All);
        Check(_ledger.Sales.Count == _offices.Length * SalesEach, $"{_ledger.Sales.Count} sales are known, {_offices.Length * SalesEach} were made");
        Check(_dump.Entries.All(entry => !entry.Final), "something is final before the seal");
        foreach (var lost in _ledger.Sales.Where(sale => sale.IsLost))
        {
            bool wasTaken = lost.Entry.Failed == 0;
            var winner = lost.Entry.Winners.Select(SaleOf).FirstOrDefault();
            bool isRightWinner = winner is { Entry.IsLive: true } && (!wasTaken || winner.Seat == lost.Seat);
            Check(isRightWinner, $"no valid winner is named for {lost.Owner}, who lost seat {lost.Seat}");
            _losses.Add(new(OfficeOf(lost), lost, wasTaken ? winner : null));
        }
        await _theatre.DoAsync("review house");
        int taken = _losses.Count(loss => loss.To is not null);
        stage.Announce($"{_losses.Count} of {_ledger.Sales.Count} sales are rolled back: {taken} seats were taken, {_losses.Count - taken} got no programme.");
    }

    private async Task ResolveLossesAsync()
    {
        int missing = _losses.Count(loss => loss.To is null);
        if (missing > 0) await _theatre.WriteAsync($"tx house --do 'stock add {missing}'");
        await AgreeAsync(All);
        if (_losses.FirstOrDefault(loss => loss.To is not null) is { } first)
        {
            string? why = (await first.Office.TryWriteAsync($"resolve house {first.Sale.Entry.Entry} retry")).Refusal;
            Check(why is not null, $"the retry for seat {first.Sale.Seat}, which is sold, was accepted");
            stage.Announce($"{first.Sale.Owner} tries again for seat {first.Sale.Seat}, and is refused: {why}.");
        }

        // Some sales failed only because the programmes (printed booklets) had run out. Retry those whose seat is still free.
        // Each retry takes its seat, so that two retries never compete for one seat.
        var taken = _ledger.Owners.Keys.ToHashSet();
        foreach (var loss in _losses) loss.IsRetried = loss.To is null && taken.Add(loss.Sale.Seat);
        foreach (var (loss, seat) in _losses.Where(loss => !loss.IsRetried).Zip(Seats.Except(taken))) loss.NewSeat = seat;

        foreach (var loss in _offices.SelectMany(LossesOf))
        {
            await loss.Office.WriteAsync($"resolve house {loss.Sale.Entry.Entry} {(loss.IsRetried ? "retry" : "dismiss")}");
            if (loss.NewSeat is { } seat) await loss.Office.WriteAsync(Sale(seat, $"{loss.Sale.Owner} (moved)"));
        }
        await AgreeAsync(All);
        Check(_losses.All(loss => SaleOf(loss.Sale.Entry.Entry)!.IsRetried == loss.IsRetried), "the retries that are committed are not those that were made");
    }

    private async Task SealAsync()
    {
        _headsBeforeSeal = _dump.Shown.Texts("frontier");
        await _theatre.WriteAsync("seal house");
        await AgreeAsync(All);
        Check(_dump.Entries.All(entry => entry.Final), "something is not final after the seal");
    }

    // Tries to cheat with back-dated sales, which would be ordered before sales that are already final.
    private async Task BackdateAsync()
    {
        var finalBefore = _dump.Entries.Select(entry => entry.ToJson()).ToList();
        var ofOthers = _ledger.Sales.FindAll(sale => sale.Entry.IsLive && OfficeOf(sale) != _offices[0]);
        var plain = ofOthers.FindAll(sale => !sale.TakesProgramme);
        TicketSale[] victims = [.. (plain.Count > 0 ? plain : ofOthers).Take(BackdatedMax)];

        // Switch from the first office to the old copy of its store. The copy knows no sales, so its new sales look older than all others.
        // Both use the same key, so they cannot run at the same time.
        await _offices[0].KillAsync();
        await _oldStore.StartAsync();
        var backdated = new List<string>();
        foreach (var victim in victims) backdated.Add(await _oldStore.WriteAsync(Sale(victim.Seat, $"back-dated no. {backdated.Count + 1}")));
        DemoNode[] present = [_theatre, .. _offices[1..], _oldStore];
        await present.ConnectAllAsync("house");
        await AgreeAsync(present);
        Check(_dump.Entries.Take(finalBefore.Count).Select(entry => entry.ToJson()).SequenceEqual(finalBefore), "final transactions have changed");

        var unsealed = await _theatre.DoAsync($"show house {string.Join(' ', _headsBeforeSeal.Concat(backdated).Select(head => $"--at {head}"))}");
        var ownersWithoutSeal = SpaceDump.ValueOf(unsealed.Last, "seats")!.Value;
        foreach (var (sale, victim) in backdated.Select(entry => SaleOf(entry)!).Zip(victims))
        {
            Check(sale.IsLost && sale.Entry.Winners.SequenceEqual([victim.Entry.Entry]), $"{sale.Owner} did not lose seat {sale.Seat} to {victim.Owner}");
            Check(ownersWithoutSeal.Text(sale.Seat) == sale.Owner, "a back-dated sale would have lost without the seal too: it proves nothing");
            stage.Announce($"{sale.Owner} loses seat {sale.Seat} to {victim.Owner}, whose sale is final. Without the seal, the back-dated sale wins.");
        }

        await _oldStore.BytesSentAsync();
        await _oldStore.KillAsync();
        await _offices[0].StartAsync();
        await All.ConnectAllAsync("house");
        await AgreeAsync(All);
    }

    // Tries to cheat with a sale that is concurrent with the revocation of the seller's permission.
    private async Task RevokeAsync()
    {
        var office = _offices[^1];
        await All.DisconnectAsync([office]);
        string sale = await office.WriteAsync(Sale(LastSeat, $"{office.Name}, without right"));
        string revocation = await _theatre.WriteAsync($"permissions revoke house {office.KeyId} sell");
        await All.ConnectAllAsync("house");
        await AgreeAsync(All);
        var explanation = (await office.DoAsync($"explain house {sale}")).Last;
        bool lacksPermission = explanation.Text("fate") == "pending" && explanation.Text("why").Contains("sell", StringComparison.Ordinal);
        Check(lacksPermission && explanation.Texts("winners").SequenceEqual([revocation]), $"the sale concurrent with the revocation is {explanation}");

        stage.Announce("That sale is rolled back, and the revocation is named as the winner. The office is refused now, and the theatre takes the seat.");
        Check((await office.TryWriteAsync(Sale(LastSeat, $"{office.Name}, again"))).Refusal is not null, $"{office.Name} sells without the permission");
        await _theatre.WriteAsync(Sale(LastSeat, _theatre.Name));
        await SealAsync();
        Check(_ledger.Owners.GetValueOrDefault(LastSeat) == _theatre.Name, "the last seat is not the theatre's");
    }

    private async Task CheckAsync()
    {
        var totals = await Task.WhenAll(All.Select((node, i) => _dump.PastTotalsAsync(node, "house", "stock", new Random(seed + i))));
        _versions = totals.Sum(ofNode => ofNode.Count);
        long? lowest = totals.Min(ofNode => ofNode.Min());
        Check(lowest >= 0, $"there were {lowest} programmes in a version of the past");
        int missing = All.Append(_oldStore).SelectMany(node => node.Acknowledged).Except(_dump.Entries.Select(entry => entry.Entry)).Count();
        Check(missing == 0, $"{missing} acknowledged entries are missing");
    }

    private async Task AgreeAsync(DemoNode[] nodes)
    {
        _dump = await SpaceDump.AgreeAsync(nodes, "house");
        _ledger = new(_dump, Programmes);
        foreach (string problem in _ledger.Problems) Check(false, problem);
    }

    private TicketSale? SaleOf(string entry) => _ledger.Sales.Find(sale => sale.Entry.Entry == entry);

    private DemoNode OfficeOf(TicketSale sale) => All.Single(node => node.KeyId == sale.Entry.Author);

    private List<Loss> LossesOf(DemoNode office) => _losses.FindAll(loss => loss.Office == office);

    private void Check(bool condition, string problem)
    {
        if (condition || _problems.Contains(problem)) return;
        _problems.Add(problem);
        stage.Announce($"WRONG: {problem}");
    }

    // Prints the tables and the JSON of the result, and returns the exit code.
    private int PrintResult()
    {
        OfficeTotals[] offices = [.. _offices.Select(TotalsOf)];
        stage.Table(["lost", "seat", "to", "then"], _losses.Select(Row));
        stage.Table(["office", "sold offline", "lost", "lost to", "no programme", "retried", "moved", "given up", "sold in the end"], offices.Select(Row));
        stage.ShowPhases();

        string accountHash = CanonicalJson.Hash(_dump.Text).ToString();
        int entries = _dump.Entries.Count;
        string verdict = _problems.Count > 0
            ? string.Join("; ", _problems)
            : $"every seat has one owner, no programme was sold twice in any of {_versions} versions, "
                + $"and all nodes say the same of {entries} entries ({accountHash[..8]}...)";
        var losses = _losses.Select(loss => new { loss.Sale.Owner, loss.Sale.Seat, to = loss.To?.Owner, loss.Then });
        var figures = new { problems = _problems, seed, entries, accountHash, versions = _versions, offices, losses, stage.Phases };
        return stage.PrintResult(_problems.Count == 0, verdict, figures);
    }

    private OfficeTotals TotalsOf(DemoNode office)
    {
        var lost = LossesOf(office);
        return new(
            office.Name,
            SalesEach,
            LostTo: lost.Where(loss => loss.To is not null).CountBy(loss => OfficeOf(loss.To!).Name).ToDictionary(),
            WithoutProgramme: lost.Count(loss => loss.To is null),
            Retried: lost.Count(loss => loss.IsRetried),
            Moved: lost.Count(loss => loss.NewSeat is not null),
            GivenUp: lost.Count(loss => loss is { IsRetried: false, NewSeat: null }),
            AtLast: _ledger.Sales.Count(sale => OfficeOf(sale) == office && !sale.IsLost));
    }

    private static string[] Row(Loss loss) =>
        [loss.Sale.Owner, loss.Sale.Seat, loss.To?.Owner ?? $"the {loss.Sale.Entry.WinnerCount} who took the programmes", loss.Then];

    private static string[] Row(OfficeTotals office) =>
    [
        office.Name, $"{office.Sold}", $"{office.LostTo.Values.Sum() + office.WithoutProgramme}",
        string.Join(", ", office.LostTo.Select(to => $"{to.Key}: {to.Value}")),
        $"{office.WithoutProgramme}", $"{office.Retried}", $"{office.Moved}", $"{office.GivenUp}", $"{office.AtLast}",
    ];

    /// <summary>
    /// A sale that was rolled back when the offices synced. <paramref name="To"/> is the sale that got the seat instead.
    /// It is null if the sale failed because no programmes (printed booklets) were left.
    /// </summary>
    private sealed record Loss(DemoNode Office, TicketSale Sale, TicketSale? To)
    {
        public bool IsRetried { get; set; }

        /// <summary>The replacement seat for a buyer whose sale was rolled back. Null if the sale is retried or given up.</summary>
        public string? NewSeat { get; set; }

        public string Then => (IsRetried, NewSeat) switch
        {
            (true, _) => "tried again, done",
            (_, null) => "given up",
            _ => $"moved to seat {NewSeat}",
        };
    }

    /// <summary>The totals of one office. <paramref name="AtLast"/> counts the office's sales that are committed at the end of the demo.</summary>
    private sealed record OfficeTotals(string Name, int Sold, Dictionary<string, int> LostTo, int WithoutProgramme,
        int Retried, int Moved, int GivenUp, int AtLast);

    private const int BackdatedMax = 3;
    private const string LastSeat = "the box";
}
