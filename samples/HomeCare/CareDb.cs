using System.Text.Json.Serialization;
using Hhs.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace HomeCare;

/// <summary>The tables as they were before offline work, which has added only the call of <c>AddRowTables</c>.</summary>
public sealed class CareDb(DbContextOptions<CareDb> options) : DbContext(options)
{
    public DbSet<Carer> Carers => Set<Carer>();

    public DbSet<Client> Clients => Set<Client>();

    public DbSet<Visit> Visits => Set<Visit>();

    public DbSet<VisitTask> Tasks => Set<VisitTask>();

    protected override void OnModelCreating(ModelBuilder model)
    {
        model.Entity<Visit>().HasOne<Client>().WithMany().HasForeignKey(v => v.ClientId);
        model.Entity<Visit>().HasOne<Carer>().WithMany().HasForeignKey(v => v.CarerId);
        model.Entity<Visit>().HasIndex(v => new { v.ClientId, v.Start }).IsUnique();
        model.Entity<VisitTask>().HasOne<Visit>().WithMany().HasForeignKey(t => t.VisitId);
        model.Entity<VisitTask>().Property(t => t.Text).HasMaxLength(20);
        // A visit starts at a local time, but Npgsql's default column type takes only UTC.
        if (Database.IsNpgsql()) model.Entity<Visit>().Property(v => v.Start).HasColumnType("timestamp without time zone");
        model.AddRowTables();
    }
}

public sealed class Carer
{
    public int Id { get; set; }
    public string Name { get; set; } = "";
}

public sealed class Client
{
    public int Id { get; set; }
    public string Name { get; set; } = "";
    public string Address { get; set; } = "";
    public decimal HourlyRate { get; set; }   // No device gets this column.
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
    public bool Done { get; set; }
}

[JsonConverter(typeof(JsonStringEnumConverter<Status>))]
public enum Status { Planned, Completed }
