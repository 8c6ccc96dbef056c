namespace Hhs.EntityFrameworkCore.Tests.Orders;

/// <summary>A context like one that is scaffolded from an old database: small keys without an identity, a text key, and a composite key.</summary>
internal sealed class OrdersDb(DbContextOptions<OrdersDb> options) : DbContext(options)
{
    public DbSet<Employee> Employees => Set<Employee>();

    public DbSet<Customer> Customers => Set<Customer>();

    public DbSet<Product> Products => Set<Product>();

    public DbSet<Order> Orders => Set<Order>();

    public DbSet<OrderLine> OrderLines => Set<OrderLine>();

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<Employee>().Property(e => e.EmployeeId).ValueGeneratedNever();
        modelBuilder.Entity<Customer>().Property(c => c.CustomerId).HasMaxLength(5);
        modelBuilder.Entity<Product>().Property(p => p.ProductId).ValueGeneratedNever();
        modelBuilder.Entity<Order>().Property(o => o.OrderId).ValueGeneratedNever();
        modelBuilder.Entity<OrderLine>().HasKey(l => new { l.OrderId, l.ProductId });
        modelBuilder.Entity<OrderLine>().HasOne(l => l.Order).WithMany(o => o.Lines).OnDelete(DeleteBehavior.ClientSetNull);
        modelBuilder.Entity<OrderLine>().HasOne(l => l.Product).WithMany().OnDelete(DeleteBehavior.ClientSetNull);
        modelBuilder.AddRowTables();
    }

    /// <summary>The database before the app gets its sync.</summary>
    public const string Script =
        """
        create table "Employees" ("EmployeeId" smallint primary key);
        create table "Customers" ("CustomerId" varchar(5) primary key, "Name" varchar(40) not null);
        create table "Products" ("ProductId" smallint primary key, "Name" varchar(40) not null, "Price" real not null, "Stock" smallint not null);
        create table "Orders" ("OrderId" smallint primary key, "CustomerId" varchar(5), "EmployeeId" smallint, "IsShipped" boolean not null,
            foreign key ("CustomerId") references "Customers" ("CustomerId"), foreign key ("EmployeeId") references "Employees" ("EmployeeId"));
        create table "OrderLines" ("OrderId" smallint, "ProductId" smallint, "Price" real not null, "Quantity" smallint not null,
            primary key ("OrderId", "ProductId"),
            foreign key ("OrderId") references "Orders" ("OrderId"), foreign key ("ProductId") references "Products" ("ProductId"));
        insert into "Employees" values (1), (2);
        insert into "Customers" values ('BAKER', 'The bakery'), ('HOTEL', 'The hotel');
        insert into "Products" values (1, 'tea', 4.5, 50), (2, 'jam', 3, 50), (3, 'rye', 2, 50), (4, 'oil', 9, 5);
        insert into "Orders" values (100, 'BAKER', 1, false), (101, 'BAKER', 1, true), (102, 'HOTEL', 2, false);
        insert into "OrderLines" values (100, 1, 4, 10), (100, 2, 3, 10), (101, 1, 4, 1), (102, 1, 4, 1);
        """;
}

internal sealed class Employee
{
    public short EmployeeId { get; set; }
}

internal sealed class Customer
{
    public string CustomerId { get; set; } = null!;
    public string Name { get; set; } = null!;
}

internal sealed class Product
{
    public short ProductId { get; set; }
    public string Name { get; set; } = null!;
    public float Price { get; set; }
    public short Stock { get; set; }
}

internal sealed class Order
{
    public short OrderId { get; set; }
    public string? CustomerId { get; set; }
    public short? EmployeeId { get; set; }
    public bool IsShipped { get; set; }
    public Customer? Customer { get; set; }
    public Employee? Employee { get; set; }
    public ICollection<OrderLine> Lines { get; set; } = [];
}

internal sealed class OrderLine
{
    public short OrderId { get; set; }
    public short ProductId { get; set; }
    public float Price { get; set; }
    public short Quantity { get; set; }
    public Order Order { get; set; } = null!;
    public Product Product { get; set; } = null!;
}
