using System.ComponentModel.DataAnnotations;
using System.Security.Cryptography;
using System.Text;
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
    public Guid Id { get; init; } = RowId.Of(name);
    public string Name { get; init; } = name;
    [ConcurrencyCheck] public string At { get; set; } = "";
}

/// <summary>Primary keys for rows that belong to a collection or an item. They are exact in each database, whatever its collation.</summary>
internal static class RowId
{
    public static Guid Of(string name, string key = "") => new(SHA256.HashData(Encoding.UTF8.GetBytes($"{name}\n{key}")).AsSpan(0, 16));
}

internal sealed record Invoice(Guid Id, string Name, string Job, decimal Amount);

/// <summary>One change of a job. Its key is generated, so a change that came twice would have two rows.</summary>
/// <remarks>A row without a job marks the place where the feed has started over.</remarks>
internal sealed record AuditRow(string Name, string? Job, string? UserId, DateTimeOffset? DeviceTime)
{
    public long Id { get; init; }

    public DateTimeOffset RecordedAt { get; init; } = DateTimeOffset.UtcNow;
}

internal sealed record Job(decimal Price, bool Closed);
