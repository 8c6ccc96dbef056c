using Hhs.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace Hhs.CompanyApp.Care;

/// <summary>The tables of a home-care company. A carer gets her visits, with their clients and tasks.</summary>
internal sealed class CareDb(DbContextOptions<CareDb> options) : DbContext(options)
{
    public DbSet<Client> Clients => Set<Client>();

    public DbSet<Visit> Visits => Set<Visit>();

    public DbSet<VisitTask> Tasks => Set<VisitTask>();

    /// <summary>Stores a carer's rows in groups of ten: a client, three visits, and two tasks for each visit.</summary>
    public void Fill(int carer, int groups)
    {
        for (int group = 0; group < groups; group++)
        {
            var texts = Item.Of(carer * groups + group);
            var client = new Client { Name = texts.Customer, Address = texts.Address };
            for (int day = 0; day < 3; day++)
            {
                var start = new DateTime(2026, 1, 1 + day, 8, 0, 0, DateTimeKind.Utc).AddMinutes(15 * group);
                List<VisitTask> tasks = [new() { Text = texts.Title }, new() { Text = texts.Sku }];
                Add(new Visit { CarerId = carer, Client = client, Start = start, Notes = texts.Notes, Tasks = tasks });
            }
        }
        SaveChanges();
        ChangeTracker.Clear();
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<Visit>().HasIndex(visit => visit.CarerId);
        modelBuilder.AddRowTables();
    }
}

internal sealed class Client
{
    public int Id { get; set; }

    public string Name { get; set; } = "";

    public string Address { get; set; } = "";
}

internal sealed class Visit
{
    public int Id { get; set; }

    public int CarerId { get; set; }

    public int ClientId { get; set; }

    public Client? Client { get; set; }

    public DateTime Start { get; set; }

    public string Notes { get; set; } = "";

    public List<VisitTask> Tasks { get; set; } = [];
}

internal sealed class VisitTask
{
    public int Id { get; set; }

    public int VisitId { get; set; }

    public string Text { get; set; } = "";

    public bool Done { get; set; }
}
