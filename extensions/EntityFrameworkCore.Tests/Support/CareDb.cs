using Hhs.Actors.Attachments;
using Hhs.Hosting;

namespace Hhs.EntityFrameworkCore.Tests;

/// <summary>The tables of a home-care app, in which each carer gets her visits, their tasks and their clients.</summary>
internal sealed class CareDb(DbContextOptions<CareDb> options) : DbContext(options)
{
    public DbSet<Carer> Carers => Set<Carer>();

    public DbSet<Client> Clients => Set<Client>();

    public DbSet<Visit> Visits => Set<Visit>();

    public DbSet<VisitTask> Tasks => Set<VisitTask>();

    /// <summary>Starts a server over a seeded database. Its regular comparison is too rare to hide a missing notification.</summary>
    public static async Task<RowsServer<CareDb>> StartAsync(TestDatabase database, Action<RowsBuilder<CareDb, int>>? configure = null)
    {
        await SeedAsync(database);
        return await new RowsServer<CareDb>(database, hhs => AddRows(hhs, configure)).StartAsync();
    }

    public static void AddRows(HhsBuilder hhs, Action<RowsBuilder<CareDb, int>>? configure = null) => hhs.AddRows<CareDb, int>("carers", rows =>
    {
        rows.CompareEvery = TimeSpan.FromHours(1);
        rows.Table(db => from t in db.Tasks join v in db.Visits on t.VisitId equals v.Id select Row.For(v.CarerId, t), t => new { t.VisitId, t.Text, t.Done })
            .CanAdd(_ => new VisitTask(), t => new { t.VisitId, t.Text })
            .CanEdit(t => t.Done)
            .CanDelete();
        rows.Table(db => db.Visits.Select(v => Row.For(v.CarerId, v)), v => new { v.ClientId, v.Start, v.Status, v.Notes, v.Photo })
            .CanAdd(carer => new Visit { CarerId = carer }, v => new { v.ClientId, v.Start })
            .CanEdit(v => new { v.Notes, v.Status, v.Photo })
            .CanDelete()
            .Check(change => change.Before is { Status: VisitStatus.Completed } ? "This visit is completed." : null);
        rows.Table(db => from v in db.Visits join c in db.Clients on v.ClientId equals c.Id select Row.For(v.CarerId, c), c => new { c.Name, c.Address });
        configure?.Invoke(rows);
    });

    /// <summary>Creates the tables. For N of 1 and 2, carer N has visit N to client N, with task N.</summary>
    public static async Task SeedAsync(TestDatabase database)
    {
        await using var db = database.Open<CareDb>();
        await db.Database.EnsureCreatedAsync();
        for (int n = 1; n <= 2; n++)
        {
            object[] rows =
            [
                new Carer { Name = $"Carer {n}" }, new Client { Name = $"Client {n}", Address = $"Street {n}" },
                new Visit { CarerId = n, ClientId = n, Start = Morning }, new VisitTask { VisitId = n, Text = $"Task {n}" },
            ];
            foreach (object row in rows)
            {
                db.Add(row);
                await db.SaveChangesAsync();
            }
        }
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        var visit = modelBuilder.Entity<Visit>();
        visit.Property(v => v.Photo).HasConversion<AttachmentToStringConverter>();
        visit.Property(v => v.Notes).HasMaxLength(200);
        visit.HasOne<Client>().WithMany().HasForeignKey(v => v.ClientId);
        visit.HasOne<Carer>().WithMany().HasForeignKey(v => v.CarerId);
        visit.HasIndex(v => new { v.ClientId, v.Start }).IsUnique();
        modelBuilder.Entity<VisitTask>().HasOne<Visit>().WithMany().HasForeignKey(t => t.VisitId);
        modelBuilder.AddRowTables();
    }

    public static readonly DateTime Morning = new(2027, 1, 4, 9, 0, 0, DateTimeKind.Utc);
}

internal enum VisitStatus { Planned, Completed }

internal sealed class Carer
{
    public int Id { get; set; }
    public string Name { get; set; } = "";
}

internal sealed class Client
{
    public int Id { get; set; }
    public string Name { get; set; } = "";
    public string Address { get; set; } = "";
    public string? OfficeNotes { get; set; }
}

internal sealed class Visit
{
    public int Id { get; set; }
    public int ClientId { get; set; }
    public int? CarerId { get; set; }
    public DateTime Start { get; set; }
    public VisitStatus Status { get; set; }
    public string? Notes { get; set; }
    public Attachment? Photo { get; set; }
}

internal sealed class VisitTask
{
    public int Id { get; set; }
    public int VisitId { get; set; }
    public string Text { get; set; } = "";
    public bool Done { get; set; }
}
