using Hhs.Hosting;

namespace Hhs.EntityFrameworkCore.Tests.Migrations;

internal enum Stage { Planned, Done }

/// <summary>The server of an app before its migration.</summary>
internal sealed class OldDb(DbContextOptions<OldDb> options) : DbContext(options)
{
    public static void AddRows(HhsBuilder hhs) => hhs.AddRows<OldDb, string>("crew", rows =>
    {
        rows.Table(db => db.Set<Job>().Select(j => Row.For(j.Owner, j)), j => new { j.Title, j.Notes, j.Hours, j.Called, j.Stage, j.Status, j.Phone })
            .CanAdd(owner => new Job { Owner = owner })
            .CanEdit(j => new { j.Title, j.Notes, j.Hours, j.Status, j.Phone });
        rows.Table(db => db.Set<Part>().Select(p => Row.For(p.Owner, p)), p => p.Name).CanEdit(p => p.Name);
        rows.Table(db => db.Set<Tag>().Select(t => Row.For(t.Owner, t)), t => t.Text).CanEdit(t => t.Text);
    });

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<Job>();
        modelBuilder.Entity<Part>();
        modelBuilder.Entity<Tag>();
        modelBuilder.AddRowTables();
    }

    internal sealed class Job
    {
        public int Id { get; set; }
        public string Owner { get; set; } = "ann";
        public string Title { get; set; } = "";
        public string? Notes { get; set; }
        public int Hours { get; set; }
        public DateTime Called { get; set; }
        public Stage Stage { get; set; }
        public string Status { get; set; } = "Open";
        public string? Phone { get; set; }
    }

    internal sealed class Part
    {
        public int Id { get; set; }
        public string Owner { get; set; } = "ann";
        public string Name { get; set; } = "";
    }

    internal sealed class Tag
    {
        public int Id { get; set; }
        public string Owner { get; set; } = "ann";
        public string Text { get; set; } = "";
    }
}

/// <summary>The server of the same app after its migration. It declares only two of its four dropped columns.</summary>
internal sealed class NewDb(DbContextOptions<NewDb> options) : DbContext(options)
{
    public static void AddRows(HhsBuilder hhs) => hhs.AddRows<NewDb, string>("crew", rows =>
    {
        rows.Table(db => db.Set<Job>().Select(j => Row.For(j.Owner, j)), j => new { j.Title, j.Hours, j.Region, j.Priority, Notes = j.Remarks })
            .CanAdd(owner => new Job { Owner = owner, Region = "North" })   // for apps that lack this column
            .CanEdit(j => new { j.Title, j.Hours, j.Region, j.Priority, j.Remarks })
            .Dropped("stage", "status");
        rows.Table(db => db.Set<Material>().Select(m => Row.For(m.Owner, m)), m => m.Name, name: "Part").CanEdit(m => m.Name);
    });

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<Job>().Property(j => j.Remarks).HasMaxLength(20);
        modelBuilder.Entity<Job>().HasIndex(j => new { j.Owner, j.Title }).IsUnique();
        modelBuilder.Entity<Material>();
        modelBuilder.AddRowTables();
    }

    // SQLite needs no statement for the wider type of Hours.
    public const string Migration = """
        ALTER TABLE Job ADD COLUMN Region TEXT NOT NULL DEFAULT 'South';
        ALTER TABLE Job ADD COLUMN Priority INTEGER NOT NULL DEFAULT 3;
        ALTER TABLE Job RENAME COLUMN Notes TO Remarks;
        ALTER TABLE Job DROP COLUMN Called;
        ALTER TABLE Job DROP COLUMN Stage;
        ALTER TABLE Job DROP COLUMN Status;
        ALTER TABLE Job DROP COLUMN Phone;
        ALTER TABLE Part RENAME TO Material;
        DROP TABLE Tag;
        """;

    internal sealed class Job
    {
        public int Id { get; set; }
        public string Owner { get; set; } = "";
        public string Title { get; set; } = "";
        public string? Remarks { get; set; }
        public long Hours { get; set; }
        public required string Region { get; set; }
        public int Priority { get; set; }
    }

    internal sealed class Material
    {
        public int Id { get; set; }
        public string Owner { get; set; } = "";
        public string Name { get; set; } = "";
    }
}

/// <summary>A job in the old app. The properties in its body stand for further dropped columns, one of each type.</summary>
internal sealed record OldJob(
    string Title, string? Notes = null, int Hours = 0, DateTime Called = default, Stage Stage = default, string Status = "Open", string? Phone = null)
{
    public DateTimeOffset Seen { get; init; }
    public DateOnly Day { get; init; }
    public TimeOnly Time { get; init; }
    public TimeSpan Travel { get; init; }
    public decimal Price { get; init; } = 0.00m;
    public double Weight { get; init; }
    public bool IsUrgent { get; init; }
    public char Letter { get; init; }
    public Guid Token { get; init; }
    public string Text { get; init; } = "";
    public byte[] Bytes { get; init; } = [];
    public List<string> Labels { get; init; } = [];
}

/// <summary>A job in the new app.</summary>
internal sealed record NewJob(string Title, string? Notes = null, long Hours = 0, string Region = "", int Priority = 0);
