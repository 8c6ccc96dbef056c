using System.ComponentModel.DataAnnotations;
using Microsoft.AspNetCore.Identity.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace FieldService;

/// <summary>The app's own tables. They hold only the ids of customers and jobs, so an erasure can leave them as they are.</summary>
internal sealed class Db(DbContextOptions<Db> options) : IdentityDbContext(options)
{
    public DbSet<Invoice> Invoices => Set<Invoice>();

    public DbSet<InvoiceLine> InvoiceLines => Set<InvoiceLine>();

    public DbSet<AuditRow> Audit => Set<AuditRow>();

    public DbSet<Cursor> Cursors => Set<Cursor>();
}

[Index(nameof(JobKey), IsUnique = true)]
internal sealed record Invoice(string JobKey, string CustomerId, long Cents, DateTimeOffset Time, int Id = 0);

[PrimaryKey(nameof(PartId), nameof(JobKey))]
internal sealed record InvoiceLine(string PartId, string JobKey, int Count);

internal sealed record AuditRow(string UserId, string Action, string? JobKey, DateTimeOffset Time, int Id = 0);

/// <summary>The place up to which a collection's feed has been processed.</summary>
internal sealed class Cursor(string name)
{
    [Key]
    public string Name { get; init; } = name;

    public string At { get; set; } = "";
}
