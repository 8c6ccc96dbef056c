using System.ComponentModel.DataAnnotations;
using Microsoft.EntityFrameworkCore;

namespace Hhs.InvoiceApp;

/// <summary>The app's own database.</summary>
internal sealed class Books(DbContextOptions<Books> options) : DbContext(options)
{
    public DbSet<Cursor> Cursors => Set<Cursor>();

    public DbSet<Invoice> Invoices => Set<Invoice>();

    public DbSet<AuditRow> Audit => Set<AuditRow>();
}

internal sealed class Cursor(string name)
{
    [Key] public string Name { get; init; } = name;
    [ConcurrencyCheck] public string At { get; set; } = "";
}

[PrimaryKey(nameof(Name), nameof(Job))]
internal sealed record Invoice(string Name, string Job, decimal Amount);

/// <summary>One change of a job. Its key is generated, so a change that came twice would have two rows.</summary>
internal sealed record AuditRow(string Name, string Job, string? UserId, DateTimeOffset? Time)
{
    public long Id { get; init; }
}

internal sealed record Job(decimal Price, bool Closed);
