using System.ComponentModel.DataAnnotations;
using Hhs.Actors.Attachments;
using Hhs.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Mapping;

/// <summary>A model with unusual keys, columns, references and conventions. Its scopes are texts, whose case SQLite and MySQL ignore.</summary>
internal sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
{
    public static void AddRows(HhsBuilder hhs) => hhs.AddRows<ShopDb, string>("shops", rows =>
    {
        rows.Table(db => db.Set<RushOrder>().Select(o => Row.For(o.Shop, o)), o => new { o.Id, o.ProductCode, o.ParentId, o.Fee }, "Order")
            .CanEdit(o => new { o.ProductCode, o.ParentId, o.Fee });
        rows.Table(db => db.Set<Product>().AsNoTracking().Select(p => Row.For(p.Shop, p)), p => new
        {
            p.Code, p.BestOrderId, p.Name, p.Price, p.Big, p.Weight, p.Kind, p.Sides, p.Added, p.Opens, p.Sold, p.Day, p.Bytes, p.Tags, p.Kinds, p.Mail, p.Photo,
        }).CanAdd(shop => new Product { Shop = shop }, p => p.Code);
        rows.Table(db => db.Set<Shelf>().Select(s => Row.For(s.Shop, s)).Concat(db.Set<Shelf>().Select(s => Row.For(s.OtherShop, s))), s => s.Label);
    });

    /// <summary>Returns the services of an app that is not started.</summary>
    public static ServiceProvider ServicesOf(Action<DbContextOptionsBuilder> provider, Action<HhsBuilder> addRows)
    {
        var services = new ServiceCollection().AddDbContext<ShopDb>(provider).AddDbContext<CareDb>(provider);
        addRows(services.AddHhs(_ => { }));
        return services.BuildServiceProvider();
    }

    protected override void ConfigureConventions(ModelConfigurationBuilder configurationBuilder)
    {
        configurationBuilder.Properties<string>().HaveMaxLength(100);
        configurationBuilder.Properties<OrderId>().HaveConversion<OrderIdConverter>();
        configurationBuilder.Properties<Attachment>().HaveConversion<AttachmentToStringConverter>();
        if (Database.IsMySql()) MySqlModel.AddConversions(configurationBuilder);
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        var product = modelBuilder.Entity<Product>();
        product.HasKey(p => p.Code);
        product.HasAlternateKey(p => p.Barcode);
        product.Property(p => p.Mail).HasConversion(mail => mail!.Text, text => new Mail(text));
        product.Property(p => p.Kind).HasConversion<string>();
        product.Property(p => p.Price).HasPrecision(10, 2);
        product.Property(p => p.Doubled).HasComputedColumnSql("2", stored: true);
        product.HasOne<Order>().WithMany().HasForeignKey(p => p.BestOrderId);
        if (Database.IsNpgsql()) product.Property(p => p.Opens).HasColumnType("timestamp without time zone");
        if (Database.IsSqlite())
        {
            product.Property(p => p.Shop).UseCollation("NOCASE");
            product.Property(p => p.Code).UseCollation("NOCASE");
        }
        var order = modelBuilder.Entity<Order>().UseTptMappingStrategy();
        order.HasOne<Product>().WithMany().HasForeignKey(o => o.ProductCode);
        order.HasOne<Product>().WithMany().HasForeignKey(o => o.Barcode).HasPrincipalKey(p => p.Barcode);
        order.HasOne<Order>().WithMany().HasForeignKey(o => o.ParentId);
        order.HasOne<Line>().WithMany().HasForeignKey(o => new { o.LineA, o.LineB });
        modelBuilder.Entity<RushOrder>();
        modelBuilder.Entity<Shelf>().HasQueryFilter(s => s.Label != "hidden");
        modelBuilder.Entity<Line>().HasKey(l => new { l.A, l.B });
        modelBuilder.Entity<Total>().HasNoKey();
        modelBuilder.Entity<Reading>().HasKey(r => r.Level);
        modelBuilder.Entity<Crate>().ComplexProperty(c => c.Tag);
        modelBuilder.Entity<Crate>().HasKey(c => c.Tag.Serial);
        modelBuilder.AddRowTables();
    }

    private sealed class OrderIdConverter() : Microsoft.EntityFrameworkCore.Storage.ValueConversion.ValueConverter<OrderId, long>(id => id.Value, value => new(value));
}

internal readonly record struct OrderId(long Value);

internal sealed record Mail(string Text)
{
    public string Text { get; } = Text.Contains('@', StringComparison.Ordinal) ? Text : throw new FormatException("not an address");
}

internal enum Kind { Food, Tool }

[Flags]
internal enum Sides { Left = 1, Right = 2 }

internal sealed class Product
{
    public string Code { get; set; } = "";
    public int Id { get; set; }
    public Guid Barcode { get; set; } = Guid.NewGuid();
    public string? Shop { get; set; }
    public OrderId? BestOrderId { get; set; }
    public string Name { get; set; } = "";
    public decimal Price { get; set; }
    public long Big { get; set; }
    public double? Weight { get; set; }
    public Kind Kind { get; set; }
    public Sides Sides { get; set; }
    public DateTime? Added { get; set; }
    public DateTime? Opens { get; set; }
    public DateTimeOffset? Sold { get; set; }
    public DateOnly Day { get; set; }
    public byte[]? Bytes { get; set; }
    public List<string> Tags { get; set; } = [];
    public Kind[] Kinds { get; set; } = [];
    public Mail? Mail { get; set; }
    public Attachment? Photo { get; set; }
    public int Doubled { get; set; }
    [ConcurrencyCheck] public int Stamp { get; set; }
    public string Title => Name;
}

internal class Order
{
    public OrderId Id { get; set; }
    public string Shop { get; set; } = "";
    public string? ProductCode { get; set; }
    public Guid? Barcode { get; set; }
    public OrderId? ParentId { get; set; }
    public int? LineA { get; set; }
    public int? LineB { get; set; }
}

internal sealed class RushOrder : Order
{
    public int Fee { get; set; }
}

internal sealed class Shelf
{
    public Guid Id { get; set; }
    public string? Shop { get; set; }
    public string? OtherShop { get; set; }
    public string Label { get; set; } = "";
}

internal sealed record Line(int A, int B);

internal sealed record Total(int Sum);

internal sealed record Reading(double Level);

internal sealed class Crate
{
    public CrateTag Tag { get; set; } = new("");
}

internal sealed record CrateTag(string Serial);
