using System.ComponentModel.DataAnnotations;

namespace Hhs.EntityFrameworkCore.Tests.Keys;

/// <summary>A model with small and composite keys, links, nested objects and a shadow property. The scope is a representative.</summary>
internal sealed class SalesDb(DbContextOptions<SalesDb> options) : DbContext(options)
{
    public DbSet<Sale> Sales => Set<Sale>();

    public DbSet<SaleLine> Lines => Set<SaleLine>();

    public DbSet<Booking> Bookings => Set<Booking>();

    /// <summary>Starts a server. For N of 1 and 2, representative N has sale N with the line (N, 1), and the tag N. Both get the goods 1 and 2.</summary>
    public static async Task<RowsServer<SalesDb>> StartAsync(TestDatabase database, Action<RowsBuilder<SalesDb, short>> tables)
    {
        await using (var db = database.Open<SalesDb>())
        {
            await db.Database.EnsureCreatedAsync();
            db.AddRange(new Good { Id = 1 }, new Good { Id = 2 });
            foreach (short rep in (short[])[1, 2])
            {
                db.AddRange(new Rep { Id = rep }, new Tag { Id = (uint)rep, RepId = rep });
                db.Add(new Sale { RepId = rep, Lines = [new() { GoodId = 1, Quantity = 5 }] });
                await db.SaveChangesAsync();
            }
        }
        return await new RowsServer<SalesDb>(database, hhs => hhs.AddRows<SalesDb, short>("reps", rows =>
        {
            rows.CompareEvery = TimeSpan.FromHours(1);
            tables(rows);
        })) { ReplacesModel = true }.StartAsync();
    }

    public static IQueryable<Row<short, Sale>> OwnSales(SalesDb db) => db.Sales.Select(s => Row.For(s.RepId, s));

    public static void AddLines(RowsBuilder<SalesDb, short> rows)
    {
        rows.Table(db => from r in db.Set<Rep>() from g in db.Set<Good>() select Row.For(r.Id, g), g => g.Id);
        rows.Table(OwnSales, s => s.Remarks).CanAdd(rep => new Sale { RepId = rep }).CanDelete();
        rows.Table(db => db.Lines.Where(l => l.Quantity >= 0).Select(l => Row.For(l.Sale.RepId, l)), l => new { l.SaleId, l.GoodId, l.Quantity })
            .CanAdd(_ => new SaleLine(), l => new { l.SaleId, l.GoodId })
            .CanEdit(l => l.Quantity)
            .CanDelete();
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<Rep>().Property(r => r.Id).ValueGeneratedNever();
        modelBuilder.Entity<Good>().Property(g => g.Id).ValueGeneratedNever();
        modelBuilder.Entity<Tag>().Property(t => t.Id).ValueGeneratedNever();
        var sale = modelBuilder.Entity<Sale>();
        sale.OwnsOne(s => s.Address, address => address.HasOne<Tag>().WithMany().HasForeignKey(a => a.TagId).OnDelete(DeleteBehavior.SetNull));
        sale.ComplexProperty(s => s.Price);
        sale.Property<string?>("Channel");
        sale.HasMany(s => s.Tags).WithMany();
        sale.HasMany(s => s.Gifts).WithMany();
        modelBuilder.Entity<SaleLine>().HasKey(l => new { l.SaleId, l.GoodId });
        modelBuilder.Entity<SaleLine>().HasOne<Good>().WithMany().HasForeignKey(l => l.GoodId);
        modelBuilder.Entity<Invoice>().HasOne(i => i.Sale).WithOne().HasForeignKey<Invoice>(i => i.Id);
        modelBuilder.Entity<Complaint>().HasOne<SaleLine>().WithMany().HasForeignKey(c => new { c.SaleId, c.GoodId });
        var delivery = modelBuilder.Entity<Delivery>();
        delivery.HasOne<Sale>().WithMany().HasForeignKey("SaleId").IsRequired();
        delivery.HasOne<Good>().WithMany().HasForeignKey("GoodId").IsRequired();
        delivery.HasOne<SaleLine>().WithMany().HasForeignKey("SaleId", "GoodId");

        modelBuilder.Entity<Room>().HasKey(r => new { r.Tenant, r.No });
        modelBuilder.Entity<Guest>().HasKey(g => new { g.Tenant, g.No });
        modelBuilder.Entity<Booking>().HasOne<Room>().WithMany().HasForeignKey(b => new { b.Tenant, b.RoomNo });
        modelBuilder.Entity<Booking>().HasOne<Guest>().WithMany().HasForeignKey(b => new { b.Tenant, b.GuestNo });
        modelBuilder.AddRowTables();
    }
}

internal sealed class Rep
{
    public short Id { get; set; }
}

internal sealed class Good
{
    public byte Id { get; set; }
}

internal sealed class Tag
{
    public uint Id { get; set; }
    public short RepId { get; set; }
    public string Name { get; set; } = "";
}

internal sealed class Sale
{
    public short Id { get; set; }
    public short? RepId { get; set; }
    public string? Remarks { get; set; }
    public Address? Address { get; private set; }
    public Price Price { get; set; } = Price.Free;
    public List<SaleLine> Lines { get; set; } = [];
    public List<Tag> Tags { get; } = [];
    public List<Good> Gifts { get; } = [];

    public void ShipTo(Address? address) => Address = address;
}

internal sealed class Address
{
    [MaxLength(20)] public string Street { get; set; } = null!;
    public int Zip { get; set => field = value >= 0 ? value : throw new ValidationException("No such zip code."); }
    public uint? TagId { get; set; }
    public string? DoorCode { get; set; }
}

internal sealed record Price(int Cents, string Currency)
{
    public static readonly Price Free = new(0, "EUR");
}

internal sealed class SaleLine
{
    public short SaleId { get; set; }
    public byte GoodId { get; set; }
    public Sale Sale { get; set; } = null!;
    public int Quantity { get; set; }
}

internal sealed class Invoice
{
    public short Id { get; set; }
    public Sale Sale { get; set; } = null!;
}

internal sealed class Complaint
{
    public int Id { get; set; }
    public short RepId { get; set; }
    public short? SaleId { get; set; }
    public byte? GoodId { get; set; }
}

internal sealed class Delivery
{
    public int Id { get; set; }
    public short RepId { get; set; }
}

internal sealed record Room(string Tenant, int No, short RepId);

internal sealed record Guest(string Tenant, int No, short RepId);

internal sealed class Booking
{
    public int Id { get; set; }
    public short RepId { get; set; }
    public string Tenant { get; set; } = null!;
    public int RoomNo { get; set; }
    public int? GuestNo { get; set; }
}
