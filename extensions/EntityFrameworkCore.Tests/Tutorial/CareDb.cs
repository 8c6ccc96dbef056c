namespace Hhs.EntityFrameworkCore.Tests.Tutorial;

// The existing tables of docs/start/efcore-tutorial.md.
public sealed class CareDb(DbContextOptions<CareDb> options) : DbContext(options)
{
    public DbSet<Client> Clients => Set<Client>();
    public DbSet<Visit> Visits => Set<Visit>();
    public DbSet<VisitTask> Tasks => Set<VisitTask>();

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<Visit>().HasOne<Client>().WithMany().HasForeignKey(v => v.ClientId);
        modelBuilder.Entity<VisitTask>().HasOne<Visit>().WithMany().HasForeignKey(t => t.VisitId);
        modelBuilder.AddRowTables();   // new: keep it at the end
    }
}

public sealed class Client
{
    public int Id { get; set; }
    public string Name { get; set; } = "";
    public decimal HourlyRate { get; set; }
}

public sealed class Visit
{
    public int Id { get; set; }
    public int ClientId { get; set; }
    public int CarerId { get; set; }
    public DateTime Start { get; set; }
    public Status Status { get; set; }
    public string? Notes { get; set; }
}

public sealed class VisitTask
{
    public int Id { get; set; }
    public int VisitId { get; set; }
    public string Text { get; set; } = "";
}

public enum Status { Planned, Completed }
