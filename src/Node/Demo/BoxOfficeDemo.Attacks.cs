using Hhs.Node.Control;
using Hhs.Node.Demo.Nodes;

namespace Hhs.Node.Demo;

// Two ways to cheat: writing into the past, and writing without the permission.
internal sealed partial class BoxOfficeDemo
{
    // A process that is gone has its whole store on disk, so this copy is as good as a stolen one.
    private async Task CopyStoreAsync()
    {
        var office = _offices[0];
        await office.BytesSentAsync();
        await office.KillAsync();
        stage.Screen.Typed(office.Name, $"cp -r {Path.GetFileName(office.Folder)} {Path.GetFileName(_oldStore.Folder)}");
        foreach (string file in Directory.GetFiles(office.Folder, "*", SearchOption.AllDirectories).Except([ControlServer.PathIn(office.Folder)]))
        {
            string copy = Path.Combine(_oldStore.Folder, Path.GetRelativePath(office.Folder, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
        await office.StartAsync();
    }

    private async Task BackdateAsync()
    {
        var wereFinal = _account.Entries.Select(entry => entry.ToJson()).ToList();
        var ofOthers = _ledger.Sales.FindAll(sale => sale.Entry.IsLive && OfficeOf(sale) != _offices[0]);
        var plain = ofOthers.FindAll(sale => !sale.TakesProgramme);
        TicketSale[] victims = [.. (plain.Count > 0 ? plain : ofOthers).Take(BackdatedMax)];

        // The copy has the first office's key, and its sales are the oldest. One key cannot be in two places.
        await _offices[0].KillAsync();
        await _oldStore.StartAsync();
        var late = new List<string>();
        foreach (var victim in victims) late.Add(await _oldStore.WriteAsync(Sale(victim.Seat, $"back-dated no. {late.Count + 1}")));
        DemoNode[] present = [_theatre, .. _offices[1..], _oldStore];
        await present.MeetAsync("house");
        await AgreeAsync(present);
        Must(_account.Entries.Take(wereFinal.Count).Select(entry => entry.ToJson()).SequenceEqual(wereFinal), "what was final has changed");

        var unsealed = await _theatre.DoAsync($"show house {string.Join(' ', _headsBeforeSeal.Concat(late).Select(head => $"--at {head}"))}");
        var ownersWithoutSeal = SpaceAccount.ValueOf(unsealed.Last, "seats")!.Value;
        foreach (var (sale, victim) in late.Select(entry => SaleOf(entry)!).Zip(victims))
        {
            Must(sale.IsLost && sale.Entry.Winners.SequenceEqual([victim.Entry.Entry]), $"{sale.Owner} did not lose seat {sale.Seat} to {victim.Owner}");
            Must(ownersWithoutSeal.Text(sale.Seat) == sale.Owner, "a back-dated sale would have lost without the seal too: it proves nothing");
            stage.Say($"{sale.Owner} loses seat {sale.Seat} to {victim.Owner}, whose sale is final. Without the seal, the back-dated sale wins.");
        }

        await _oldStore.BytesSentAsync();
        await _oldStore.KillAsync();
        await _offices[0].StartAsync();
        await All.MeetAsync("house");
        await AgreeAsync(All);
    }

    private async Task RevokeAsync()
    {
        var office = _offices[^1];
        await All.CutOffAsync([office]);
        string sale = await office.WriteAsync(Sale(LastSeat, $"{office.Name}, without right"));
        string revocation = await _theatre.WriteAsync($"revoke house {office.KeyId} sell");
        await All.MeetAsync("house");
        await AgreeAsync(All);
        var told = (await office.DoAsync($"explain house {sale}")).Last;
        bool lacksPermission = told.Text("fate") == "pending" && told.Text("why").Contains("sell", StringComparison.Ordinal);
        Must(lacksPermission && told.Texts("winners").SequenceEqual([revocation]), $"the sale concurrent with the revocation is {told}");

        stage.Say("That sale is rolled back, and the revocation is named as the winner. The office is refused now, and the theatre takes the seat.");
        Must((await office.TryWriteAsync(Sale(LastSeat, $"{office.Name}, again"))).Refusal is not null, $"{office.Name} sells without the permission");
        await _theatre.WriteAsync(Sale(LastSeat, _theatre.Name));
        await SealAsync();
        Must(_ledger.Owners.GetValueOrDefault(LastSeat) == _theatre.Name, "the last seat is not the theatre's");
    }

    private const int BackdatedMax = 3;
    private const string LastSeat = "the box";
}
