using Hhs.Model.Json;
using Hhs.Node.Demo.Nodes;

namespace Hhs.Node.Demo;

// The tables and the JSON of the result.
internal sealed partial class BoxOfficeDemo
{
    /// <summary>A sale that was rolled back when the offices met. <paramref name="To"/> got the seat; it is null if the programmes had run out.</summary>
    private sealed record Loss(DemoNode Office, TicketSale Sale, TicketSale? To)
    {
        public bool IsRetried { get; set; }

        /// <summary>The seat that is sold instead.</summary>
        public string? NewSeat { get; set; }

        public string Then => (IsRetried, NewSeat) switch
        {
            (true, _) => "tried again, done",
            (_, null) => "given up",
            _ => $"moved to seat {NewSeat}",
        };
    }

    /// <summary>Totals of an office. <paramref name="AtLast"/> counts its sales that are committed in the end.</summary>
    private sealed record Tally(string Name, int Sold, Dictionary<string, int> LostTo, int WithoutProgramme, int Retried, int Moved, int GivenUp, int AtLast);

    private int End()
    {
        Tally[] offices = [.. _offices.Select(TallyOf)];
        stage.Table(["lost", "seat", "to", "then"], _losses.Select(Row));
        stage.Table(["office", "sold offline", "lost", "lost to", "no programme", "retried", "moved", "given up", "sold in the end"], offices.Select(Row));
        stage.ShowPhases();

        string accountHash = CanonicalJson.Hash(_account.Text).ToString();
        int entries = _account.Entries.Count;
        string verdict = _problems.Count > 0
            ? string.Join("; ", _problems)
            : $"every seat has one owner, no programme was sold twice in any of {_versions} versions, "
                + $"and all nodes say the same of {entries} entries ({accountHash[..8]}...)";
        var losses = _losses.Select(loss => new { loss.Sale.Owner, loss.Sale.Seat, to = loss.To?.Owner, loss.Then });
        var figures = new { problems = _problems, seed, entries, accountHash, versions = _versions, offices, losses, stage.Phases };
        return stage.End(_problems.Count == 0, verdict, figures);
    }

    private Tally TallyOf(DemoNode office)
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

    private static string[] Row(Tally office) =>
    [
        office.Name, $"{office.Sold}", $"{office.LostTo.Values.Sum() + office.WithoutProgramme}",
        string.Join(", ", office.LostTo.Select(to => $"{to.Key}: {to.Value}")),
        $"{office.WithoutProgramme}", $"{office.Retried}", $"{office.Moved}", $"{office.GivenUp}", $"{office.AtLast}",
    ];
}
