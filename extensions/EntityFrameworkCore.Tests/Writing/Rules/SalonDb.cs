using System.ComponentModel.DataAnnotations.Schema;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

/// <summary>The tables of an app with aggregates, domain events and an outbox. An item knows its order only by a shadow key.</summary>
internal sealed class SalonDb(DbContextOptions<SalonDb> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    public DbSet<OutboxMessage> Outbox => Set<OutboxMessage>();

    public static Task<RowsServer<SalonDb>> StartAsync(TestDatabase database, Action<RowsBuilder<SalonDb, int>> declare) =>
        new RowsServer<SalonDb>(database, hhs => hhs.AddRows<SalonDb, int>("reps", declare)) { ReplacesModel = true }.StartAsync();

    public static TableBuilder<SalonDb, int, Order> OrderTable(RowsBuilder<SalonDb, int> rows) =>
        rows.Table(db => db.Orders.Select(o => Row.For(o.RepId, o)), o => new { o.Status, o.Priority, o.Address.Street, o.Address.City })
            .CanAdd(rep => Order.Start(rep)).CanEdit(o => o.Status, (order, status) => order.SetStatus(status))
            .CanEdit(o => new { o.Priority, o.Address.Street, o.Address.City }).CanDelete();

    public static TableBuilder<SalonDb, int, Item> ItemTable(RowsBuilder<SalonDb, int> rows) =>
        rows.Table(db => from o in db.Orders from i in o.Items select Row.For(o.RepId, i), i => new { OrderId = EF.Property<int>(i, "OrderId"), i.Units })
            .CanAdd(async add => (await add.Db.Orders.FindAsync(add.Value(i => EF.Property<int>(i, "OrderId"))))!.AddItem(),
                i => EF.Property<int>(i, "OrderId"))
            .CanEdit(i => i.Units).CanDelete();

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<Item>().Property<int>("OrderId");
        var order = modelBuilder.Entity<Order>();
        order.Property(o => o.Priority).HasDefaultValue(5);
        order.Property<string>("Region").HasMaxLength(20).HasDefaultValue("north");
        order.OwnsOne(o => o.Address, address => address.Property<int?>("Zone")).Navigation(o => o.Address).IsRequired();
        // MySQL's provider has no JSON columns, so the stamps get a table there.
        if (Database.IsSqlite() || Database.IsNpgsql()) order.OwnsMany(o => o.Stamps, stamp => stamp.ToJson());
        else order.OwnsMany(o => o.Stamps).HasKey("Id");
        modelBuilder.AddRowTables();
    }

    internal sealed class Order
    {
        private readonly List<Item> _items = [];

        public int Id { get; set; }
        public int RepId { get; set; }
        public string Status { get; private set; } = "draft";
        public int Priority { get; set; }
        public int Units { get; set; }
        public Address Address { get; set; } = new();
        public List<Stamp> Stamps { get; set; } = [];
        public IReadOnlyList<Item> Items => _items;

        [NotMapped]
        public List<string> Events { get; } = [];

        public static Order Start(int rep) => new() { RepId = rep, Stamps = [new() { Text = "new" }], Events = { "started" } };

        public void SetStatus(string status)
        {
            if (status != Status) Events.Add(status);
            Status = status;
        }

        public Item AddItem()
        {
            Events.Add("item");
            _items.Add(new());
            return _items[^1];
        }
    }

    internal sealed class Address
    {
        public string? Street { get; set; }
        public string? City { get; set; }
    }

    internal sealed class Stamp
    {
        public string? Text { get; set; }
    }

    internal sealed class Item
    {
        public int Id { get; set; }
        public int Units { get; set; }
    }

    internal sealed class OutboxMessage
    {
        public int Id { get; set; }
        public string Text { get; set; } = "";
    }
}
