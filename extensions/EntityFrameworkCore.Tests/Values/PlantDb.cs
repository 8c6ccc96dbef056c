using System.ComponentModel.DataAnnotations;
using Hhs.Hosting;

namespace Hhs.EntityFrameworkCore.Tests.Values;

/// <summary>An app with logic in its setters, owned and derived types, and text keys that the database pads or compares without case.</summary>
internal sealed class PlantDb(DbContextOptions<PlantDb> options) : DbContext(options)
{
    public static void AddRows(HhsBuilder hhs) => hhs.AddRows<PlantDb, int>("plants", rows =>
    {
        rows.CompareEvery = TimeSpan.FromHours(1);
        rows.Table(db => db.Set<Report>().Select(r => Row.For(r.Owner, r)), r => new { r.Email, r.Start, r.End, r.Units, r.Title, r.Notes, r.Count, r.Tags })
            .CanAdd(owner => new Report { Owner = owner })
            .CanEdit(r => new { r.Email, r.Start, r.End, r.Title, r.Notes, r.Count, r.Tags })
            .CanEdit(r => r.Units, (report, units) => report.SetUnits(units))
            .CanDelete()
            .Merge(r => r.Notes, (seen, stored, written) => $"{stored}|{Addition(seen ?? "", written ?? "")}")
            .Merge(r => r.Count, (seen, stored, written) => stored + written - seen)
            .Check(change => change.Before is { Title: "show" } before ? $"{before} > {change.After}" : null);
        rows.Table(db => db.Set<Asset>().Select(a => Row.For(a.Owner, a)), a => a.Owner);
        rows.Table(db => db.Set<Pump>().Select(p => Row.For(p.Owner, p)), p => p.Owner).CanAdd(owner => new Pump { Owner = owner });
        rows.Table(db => from i in db.Set<Inspection>() join s in db.Set<Site>() on i.SiteId equals s.Id select Row.For(i.Owner, s), s => s.Name);
        rows.Table(db => db.Set<Fault>().Select(f => Row.For(f.Owner, f)), f => f.Id).CanAdd(owner => new Fault { Owner = owner }, f => f.Id);
        rows.Table(db => db.Set<Inspection>().Select(i => Row.For(i.Owner, i)), i => new { i.AssetId, i.SiteId, i.FaultId })
            .CanAdd(owner => new Inspection { Owner = owner })
            .CanEdit(i => new { i.AssetId, i.SiteId, i.FaultId })
            .CanDelete();
    });

    /// <summary>Returns a trigger that keeps the notes of an invoiced report, without an error.</summary>
    public static string TriggerFor(Provider provider) => provider switch
    {
        Provider.Sqlite =>
            "create trigger Keep after update on Report when old.Title = 'invoiced' begin update Report set Notes = old.Notes where Id = old.Id; end",
        Provider.MySql => "create trigger Keep before update on Report for each row set new.Notes = if(old.Title = 'invoiced', old.Notes, new.Notes)",
        _ => """
            create function keep() returns trigger language plpgsql as $$ begin new."Notes" = old."Notes"; return new; end $$;
            create trigger keep before update on "Report" for each row when (old."Title" = 'invoiced') execute function keep();
            """,
    };

    protected override void ConfigureConventions(ModelConfigurationBuilder configurationBuilder)
    {
        if (Database.IsMySql()) MySqlModel.AddConversions(configurationBuilder);
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        var report = modelBuilder.Entity<Report>();
        report.OwnsOne(r => r.Signature).OwnsOne(s => s.Witness);
        var remarks = report.OwnsMany(r => r.Remarks);
        // MySQL's provider cannot keep owned types as JSON.
        if (Database.IsMySql()) remarks.HasKey("Id");
        else remarks.ToJson();
        report.ComplexProperty(r => r.Place);
        var types = ColumnTypes.Of(Database);
        types.AddCollation(modelBuilder);
        modelBuilder.Entity<Pump>().HasBaseType<Asset>();
        modelBuilder.Entity<Site>().Property(s => s.Id).UseCollation(types.Caseless);
        modelBuilder.Entity<Fault>().Property(f => f.Id).HasColumnType(types.Types["Padded"]);
        var inspection = modelBuilder.Entity<Inspection>();
        inspection.Property(i => i.SiteId).UseCollation(types.Caseless);
        inspection.HasOne<Asset>().WithMany().HasForeignKey(i => i.AssetId);
        inspection.HasOne<Site>().WithMany().HasForeignKey(i => i.SiteId);
        inspection.HasOne<Fault>().WithMany().HasForeignKey(i => i.FaultId);
        modelBuilder.AddRowTables();
    }

    private static string Addition(string seen, string written) => written.StartsWith(seen, StringComparison.Ordinal) ? written[seen.Length..] : written;
}

internal sealed class Report
{
    private string? _email;
    private int _start, _end = 10;
    private string _title = "";
    private List<string> _tags = [];

    public int Id { get; set; }
    public int Owner { get; set; }
    public string? Search { get; private set; }
    public int Units { get; private set; }
    public string? Notes { get; set; }
    public int Count { get; set; }
    public Signature? Signature { get; set; }
    public List<Remark> Remarks { get; } = [];
    public Place? Place { get; set; }

    public string? Email
    {
        get => _email;
        set => (_email, Search) = value!.Contains('@', StringComparison.Ordinal) ? (value, value.ToUpperInvariant()) : throw new FormatException("secret");
    }

    public int Start { get => _start; set => _start = value <= _end ? value : throw new ArgumentOutOfRangeException(nameof(value)); }

    public int End { get => _end; set => _end = value >= _start ? value : throw new ArgumentOutOfRangeException(nameof(value)); }

    public string Title { get => _title; set => _title = value == "ignored" ? _title : value.Trim(); }

    public List<string> Tags
    {
        get => _tags;
        set
        {
            _tags.Clear();
            _tags.AddRange(value);
        }
    }

    public void SetUnits(int units) => Units = units >= 0 ? units : throw new ValidationException("Units cannot be negative.");

    public override string ToString() => string.Join(
        '/', Signature?.By, Signature?.Witness?.Text, string.Concat(Remarks.Select(r => r.Text)), Place is null ? "none" : Place.Town, string.Concat(Tags));
}

internal sealed class Signature
{
    public string By { get; set; } = "";
    public Witness? Witness { get; set; }
}

internal sealed record Witness(string Text);

internal sealed record Remark(string Text);

internal sealed record Place(string Town);

internal class Asset
{
    public int Id { get; set; }
    public int Owner { get; set; }
}

internal sealed class Pump : Asset;

internal sealed class Site
{
    public string Id { get; set; } = "";
    public string Name { get; set; } = "";
}

internal sealed class Fault
{
    public string Id { get; set; } = "";
    public int Owner { get; set; }
}

internal sealed class Inspection
{
    public int Id { get; set; }
    public int Owner { get; set; }
    public int? AssetId { get; set; }
    public string? SiteId { get; set; }
    public string? FaultId { get; set; }
}
