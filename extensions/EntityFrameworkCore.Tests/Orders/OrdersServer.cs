using Hhs.Hosting;

namespace Hhs.EntityFrameworkCore.Tests.Orders;

/// <summary>The whole sync of an orders app. The manual shows it.</summary>
internal static class OrdersServer
{
    public static void AddRows(HhsBuilder hhs)
    {
        hhs.AddRows<OrdersDb, short>("reps", rows =>
        {
            rows.Table(db => db.Orders.Select(o => Row.For(o.EmployeeId, o.Customer)), c => c.Name);
            rows.Table(db => from e in db.Employees from p in db.Products select Row.For(e.EmployeeId, p), p => new { p.Name, p.Price, p.Stock });
            rows.Table(db => db.Orders.Select(o => Row.For(o.EmployeeId, o)), o => new { o.CustomerId, o.IsShipped })
                .CanAdd(async add => new Order { EmployeeId = add.Scope, OrderId = (short)(await add.Db.Orders.MaxAsync(o => o.OrderId) + 1) },
                    o => o.CustomerId);
            rows.Table(db => db.OrderLines.Select(l => Row.For(l.Order.EmployeeId, l)), l => new { l.OrderId, l.ProductId, l.Price, l.Quantity })
                .CanAdd(_ => new OrderLine(), l => new { l.OrderId, l.ProductId }).CanEdit(l => l.Quantity).CanDelete()
                .Check(async change =>
                {
                    var line = change.After ?? change.Before!;
                    if (await change.Db.Orders.AnyAsync(o => o.OrderId == line.OrderId && o.IsShipped)) return "This order is shipped.";
                    if (change.After is { Quantity: < 1 }) return "A quantity must be at least 1.";
                    var product = await change.Db.Products.SingleAsync(p => p.ProductId == line.ProductId);
                    int more = (change.After?.Quantity ?? 0) - (change.Before?.Quantity ?? 0);
                    if (more > product.Stock) return $"Only {product.Stock} of {product.Name} are left.";
                    product.Stock -= (short)more;
                    if (change.Before is null) line.Price = product.Price;
                    return null;
                });
            rows.Check(async batch =>
            {
                var ids = batch.Added<Order>().Select(o => o.OrderId).Concat(batch.Deleted<OrderLine>().Select(l => l.OrderId)).ToList();
                return await batch.Db.Orders.AnyAsync(o => ids.Contains(o.OrderId) && !o.Lines.Any()) ? "An order needs a line." : null;
            });
        });
    }
}
