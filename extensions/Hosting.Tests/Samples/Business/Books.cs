using System.ComponentModel.DataAnnotations;
using Microsoft.EntityFrameworkCore;

namespace Hhs.Hosting.Tests.Samples.Business;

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

[PrimaryKey(nameof(Name), nameof(Key))]
internal sealed record Invoice(string Name, string Key, decimal Amount);

internal sealed record AuditRow(string Name, string Key, string? UserId, DateTime RecordedAt, string Details)
{
    public long Id { get; init; }
}
