using System.ComponentModel.DataAnnotations;
using Hhs.Hosting;

namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>The tables of the seeded test. A worker gets her jobs, with their steps and customers, her orders and her projects.</summary>
internal sealed class JobsDb(DbContextOptions<JobsDb> options) : DbContext(options)
{
    public DbSet<Customer> Customers => Set<Customer>();

    public DbSet<Job> Jobs => Set<Job>();

    public DbSet<Step> Steps => Set<Step>();

    public DbSet<Order> Orders => Set<Order>();

    public DbSet<Line> Lines => Set<Line>();

    public DbSet<Project> Projects => Set<Project>();

    public DbSet<Memo> Memos => Set<Memo>();

    public DbSet<Audit> Audits => Set<Audit>();

    public static void AddRows(HhsBuilder hhs, TimeSpan forgetHistoryEvery) => hhs.AddRows<JobsDb, int>("workers", rows =>
    {
        (rows.CompareEvery, rows.ForgetHistoryEvery) = (TimeSpan.FromSeconds(1), forgetHistoryEvery);
        rows.Table(db => from j in db.Jobs join c in db.Customers on j.CustomerId equals c.Id select Row.For(j.WorkerId, c), c => new { c.Name });
        rows.Table(db => db.Jobs.Select(j => Row.For(j.WorkerId, j)), j => new { j.CustomerId, j.Name, j.Notes, j.Remarks })
            .CanAdd(worker => new Job { WorkerId = worker }, j => new { j.CustomerId, j.Name })
            .CanEdit(j => new { j.Notes, j.Remarks })
            .Merge(j => j.Remarks, (_, stored, written) => $"{stored} {written}")
            .CanDelete();
        rows.Table(
                db => from j in db.Jobs join s in db.Steps on j.Id equals s.JobId where !s.IsInternal select Row.For(j.WorkerId, s),
                s => new { s.JobId, s.Name, s.Notes })
            .CanAdd(_ => new Step(), s => new { s.JobId, s.Name })
            .CanEdit(s => s.Notes)
            .CanDelete();
        OrderTables.Declare(rows);
        ProjectTables.Declare(rows);
    });

    public async Task CreateAsync()
    {
        await Database.EnsureCreatedAsync();
        if (Database.IsSqlite()) await Database.ExecuteSqlRawAsync("pragma journal_mode = wal");
        await new Triggers(this).CreateAsync();
        await ProjectTables.FillAsync(this);
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<Job>().ToTable(table => table.HasCheckConstraint("NotesAreValid", $"\"Notes\" not like '%{BadValue.ForConstraint.Mark}'"));
        modelBuilder.Entity<Job>().HasOne<Customer>().WithMany().HasForeignKey(job => job.CustomerId);
        OrderTables.AddTo(modelBuilder);
        ProjectTables.AddTo(modelBuilder);
        modelBuilder.AddRowTables();
    }
}

internal sealed class Customer
{
    public int Id { get; set; }
    public string Name { get; set; } = "";
}

/// <remarks>The name of a job or step is unique and never changes, so the test needs none of the package's keys.</remarks>
internal sealed class Job
{
    public int Id { get; set; }
    public int WorkerId { get; set; }
    public int CustomerId { get; set; }
    public string Name { get; set; } = "";
    public string Remarks { get; set; } = "";
    public List<Step> Steps { get; set; } = [];

    public string Notes
    {
        get;
        set => field = BadValue.Of(value) == BadValue.ForSetter ? throw new ValidationException(BadValue.ForSetter.Reason) : value;
    } = "";
}

internal sealed class Step
{
    public int Id { get; set; }
    public int JobId { get; set; }
    public string Name { get; set; } = "";
    public string Notes { get; set; } = "";

    /// <summary>An internal step is in no scope, so a device cannot delete its job.</summary>
    public bool IsInternal { get; set; }
}

/// <summary>A committed change of one column. An insertion has no <see cref="Before"/>, and all its texts in After. A deletion has no After.</summary>
/// <remarks><see cref="Parent"/> is the name of a step's job or a line's order. It is null if a cascade has deleted the step.</remarks>
internal sealed record Audit(int Id, string Table, string Name, int? WorkerId, string? Parent, string? Before, string? After);
