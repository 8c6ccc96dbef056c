using System.ComponentModel.DataAnnotations;
using Hhs.Hosting;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

/// <summary>The tables of a sales app. A representative gets her orders with their lines and buyers, her folders, and the jobs of her teams.</summary>
internal sealed class TradeDb(DbContextOptions<TradeDb> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    public DbSet<Line> Lines => Set<Line>();

    public DbSet<Product> Products => Set<Product>();

    public DbSet<Folder> Folders => Set<Folder>();

    /// <summary>Starts a server. For N of 1 and 2, representative N has order N for buyer N, with the lines 2N-1 and 2N for the products 1 and 2.</summary>
    public static async Task<RowsServer<TradeDb>> StartAsync(TestDatabase database, Action<DbContextOptionsBuilder>? configureDb = null)
    {
        await using (var db = database.Open<TradeDb>())
        {
            await db.Database.EnsureCreatedAsync();
            db.AddRange(Enumerable.Range(1, 60).Select(id => new Rep { Id = id }));
            db.AddRange(Enumerable.Range(1, 4).Select(id => new Product { Id = id, Stock = 100 }));
            db.AddRange(new Team { Id = 1 }, new Job { Id = 1, TeamId = 1 });
            object[] rows =
            [
                new Buyer(), new Buyer(), new Order(1, 1, 1), new Order(2, 2, 2),
                .. from order in Enumerable.Range(1, 2) from n in Enumerable.Range(1, 2) select new Line { OrderId = order, ProductId = n, Position = n },
            ];
            foreach (object row in rows)
            {
                db.Add(row);
                await db.SaveChangesAsync();
            }
        }
        return await new RowsServer<TradeDb>(database, AddRows) { ConfigureDb = configureDb, ReplacesModel = true }.StartAsync();
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        var order = modelBuilder.Entity<Order>();
        order.Property(o => o.Id).ValueGeneratedNever();
        order.HasOne<Buyer>().WithMany().HasForeignKey(o => o.BuyerId);
        order.HasMany(o => o.Lines).WithOne().HasForeignKey(l => l.OrderId).OnDelete(DeleteBehavior.Restrict);
        var line = modelBuilder.Entity<Line>();
        line.HasOne<Product>().WithMany().HasForeignKey(l => l.ProductId);
        line.HasIndex(l => new { l.OrderId, l.Position }).IsUnique().HasDatabaseName("positions");
        var folder = modelBuilder.Entity<Folder>();
        folder.HasOne<Folder>().WithMany().HasForeignKey(f => f.ParentId).OnDelete(DeleteBehavior.Cascade);
        folder.HasOne<Job>().WithMany().HasForeignKey(f => f.JobId);
        modelBuilder.Entity<Job>().HasOne<Team>().WithMany().HasForeignKey(j => j.TeamId);
        modelBuilder.Entity<Member>().HasOne<Team>().WithMany().HasForeignKey(m => m.TeamId);
        modelBuilder.Entity<Rep>();
        modelBuilder.AddRowTables();
    }

    private static void AddRows(HhsBuilder hhs) => hhs.AddRows<TradeDb, int>("reps", rows =>
    {
        rows.CompareEvery = TimeSpan.FromHours(1);
        rows.Table(db => from o in db.Orders join b in db.Set<Buyer>() on o.BuyerId equals b.Id select Row.For(o.RepId, b), b => b.Name)
            .CanAdd(add => new Buyer(add.Value(b => b.Name)), b => b.Name);
        rows.Table(db => from r in db.Set<Rep>() from p in db.Products select Row.For(r.Id, p), p => p.Stock);
        rows.Table(db => db.Orders.Select(o => Row.For(o.RepId, o)), o => new { o.BuyerId, o.Units })
            .CanAdd(async add => new Order(await add.Db.Orders.MaxAsync(o => o.Id) + 1, add.Scope, add.Value(o => o.BuyerId)), o => o.BuyerId)
            .CanDelete();
        rows.Table(db => from l in db.Lines join o in db.Orders on l.OrderId equals o.Id select Row.For(o.RepId, l),
                l => new { l.OrderId, l.ProductId, l.Position, l.Quantity })
            .CanAdd(_ => new(), l => l.ProductId).CanEdit(l => new { l.OrderId, l.Position, l.Quantity }).CanDelete()
            .Check(TakeFromStockAsync);
        rows.Table(db => db.Folders.Select(f => Row.For(f.RepId, f)), f => new { f.ParentId, f.JobId })
            .CanAdd(rep => new Folder { RepId = rep }).CanEdit(f => new { f.ParentId, f.JobId }).CanDelete();
        rows.Table(db => from r in db.Set<Rep>() from t in db.Set<Team>() select Row.For(r.Id, t), t => t.Id).CanDelete();
        rows.Table(db => db.Set<Member>().Select(m => Row.For(m.RepId, m)), m => m.TeamId).CanAdd(rep => new() { RepId = rep }, m => m.TeamId);
        rows.Table(db => from m in db.Set<Member>() join j in db.Set<Job>() on m.TeamId equals j.TeamId select Row.For(m.RepId, j), j => j.Hours)
            .CanEdit(j => j.Hours);

        rows.Check(batch => batch.Added<Order>().Any(order => order.Lines.Count == 0) ? "An order needs a line." : null);
        rows.Check(async batch =>
        {
            var ids = batch.Deleted<Line>().Concat(batch.Edited<Line>().Select(batch.Before)).Select(line => line.OrderId).ToList();
            return await batch.Db.Orders.AnyAsync(order => ids.Contains(order.Id) && !order.Lines.Any()) ? "An order needs a line." : null;
        });
        rows.Check(batch =>
        {
            foreach (var order in batch.Added<Order>()) order.Units = order.Lines.Sum(line => line.Quantity);
            return null;
        });
    });

    private static async Task<string?> TakeFromStockAsync(RowChange<TradeDb, int, Line> change)
    {
        var line = change.After ?? change.Before!;
        if (await change.Db.Orders.FindAsync(line.OrderId) is null) return "The rule cannot see the order.";
        int taken = (change.After?.Quantity ?? 0) - (change.Before?.Quantity ?? 0);
        var product = await change.Db.Products.SingleAsync(p => p.Id == line.ProductId);
        product.Stock -= taken;
        return product.Stock < 0 ? "Out of stock." : null;
    }

    internal sealed class Rep
    {
        public int Id { get; set; }
    }

    internal sealed class Buyer(string name = "Old")
    {
        public int Id { get; set; }
        public string Name { get; private set; } = name switch
        {
            "" => throw new ValidationException("A buyer needs a name."),
            "?" => throw new ArgumentException("secret", nameof(name)),
            _ => name,
        };
    }

    internal sealed class Product
    {
        public int Id { get; set; }
        public int Stock { get; set; }
    }

    internal sealed class Order(int id, int repId, int buyerId)
    {
        public int Id { get; set; } = id;
        public int RepId { get; set; } = repId;
        public int BuyerId { get; set; } = buyerId;
        public int Units { get; set; }
        public List<Line> Lines { get; set; } = null!;
    }

    internal sealed class Line
    {
        public int Id { get; set; }
        public int OrderId { get; set; }
        public int ProductId { get; set; }
        public int Position { get; set; }
        public int Quantity { get; set; }
    }

    internal sealed class Folder
    {
        public int Id { get; set; }
        public int RepId { get; set; }
        public int? ParentId { get; set; }
        public int? JobId { get; set; }
    }

    internal sealed class Team
    {
        public int Id { get; set; }
    }

    internal sealed class Member
    {
        public int Id { get; set; }
        public int RepId { get; set; }
        public int TeamId { get; set; }
    }

    internal sealed class Job
    {
        public int Id { get; set; }
        public int TeamId { get; set; }
        public int Hours { get; set; }
    }
}
