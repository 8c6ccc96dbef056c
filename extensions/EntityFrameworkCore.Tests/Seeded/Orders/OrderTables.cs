namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>The orders of <see cref="JobsDb"/>. The server gives a new order the next number, so the numbers of deleted orders return.</summary>
internal static class OrderTables
{
    public static void Declare(RowsBuilder<JobsDb, int> rows)
    {
        rows.Table(db => db.Orders.Select(o => Row.For(o.WorkerId, o)), o => new { o.Name, o.Notes })
            .CanAdd(async add => new Order { Id = (await add.Db.Orders.MaxAsync(o => (int?)o.Id) ?? 0) + 1, WorkerId = add.Scope }, o => o.Name)
            .CanEdit(o => o.Notes)
            .CanDelete();
        rows.Table(
                db => from o in db.Orders join l in db.Lines on o.Id equals l.OrderId select Row.For(o.WorkerId, l),
                l => new { l.OrderId, l.Product, l.Name, l.Notes })
            .CanAdd(_ => new Line(), l => new { l.OrderId, l.Product, l.Name })
            .CanEdit(l => l.Notes)
            .CanDelete();
        rows.Check(async batch =>
        {
            var ids = batch.Added<Order>().Select(order => order.Id).Concat(batch.Deleted<Line>().Select(line => line.OrderId)).ToList();
            return ids.Count > 0 && await batch.Db.Orders.AnyAsync(order => ids.Contains(order.Id) && !order.Lines.Any()) ? NeedsLine : null;
        });
    }

    public static void AddTo(ModelBuilder model)
    {
        model.Entity<Order>().Property(order => order.Id).ValueGeneratedNever();
        model.Entity<Order>().HasMany(order => order.Lines).WithOne().HasForeignKey(line => line.OrderId).OnDelete(DeleteBehavior.Restrict);
        model.Entity<Line>().HasKey(line => new { line.OrderId, line.Product });
        model.Entity<Line>().ToTable(table => table.HasCheckConstraint("LineNotesAreValid", $"\"Notes\" not like '%{BadValue.ForConstraint.Mark}'"));
    }

    public const string NeedsLine = "An order needs a line.";
}

internal sealed class Order
{
    public int Id { get; set; }
    public int WorkerId { get; set; }
    public string Name { get; set; } = "";
    public string Notes { get; set; } = "";
    public List<Line> Lines { get; set; } = [];
}

internal sealed class Line
{
    public int OrderId { get; set; }
    public short Product { get; set; }
    public string Name { get; set; } = "";
    public string Notes { get; set; } = "";
}
