using Hhs.Hosting;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

/// <summary>An app with each kind of generated number. Its SaveChanges puts a message into an outbox for each new ticket.</summary>
internal sealed class TicketDb(DbContextOptions<TicketDb> options) : DbContext(options)
{
    public static void AddRows(HhsBuilder hhs) => hhs.AddRows<TicketDb, int>("reps", rows =>
    {
        rows.CompareEvery = TimeSpan.FromHours(1);
        rows.Table(db => db.Set<Ticket>().Select(t => Row.For(t.RepId, t)), t => new { t.Title, t.Notes, t.Day, t.Number, t.Size })
            .CanAdd(rep => new Ticket { RepId = rep })
            .CanEdit(t => new { t.Title, t.Notes, t.Day, t.Number, t.Size });
        rows.Table(db => db.Set<Voucher>().Select(v => Row.For(v.RepId, v)), v => v.Title).CanAdd(rep => new Voucher { RepId = rep }).CanEdit(v => v.Title);
        rows.Table(db => db.Set<Profile>().Select(p => Row.For(p.Id, p)), p => p.Title).CanAdd(rep => new Profile { Id = rep }, p => p.Title);
    });

    public override Task<int> SaveChangesAsync(bool acceptAllChangesOnSuccess, CancellationToken cancellationToken = default)
    {
        if (ChangeTracker.Entries<Ticket>().Any(ticket => ticket.State == EntityState.Added)) Add(new Message());
        return base.SaveChangesAsync(acceptAllChangesOnSuccess, cancellationToken);
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        var ticket = modelBuilder.Entity<Ticket>();
        ticket.Property(t => t.Title).HasMaxLength(50);
        ticket.Property(t => t.Size).HasConversion(size => checked((int)size), size => size);
        ticket.HasIndex(t => t.Title).IsUnique();
        ticket.HasIndex(t => t.Number).IsUnique();
        modelBuilder.Entity<Voucher>();
        modelBuilder.Entity<Profile>();
        modelBuilder.Entity<Message>();
        if (Database.IsNpgsql())
        {
            modelBuilder.HasSequence<int>("numbers");
            ticket.Property(t => t.Number).HasDefaultValueSql("nextval('numbers')");
            ticket.Property(t => t.Day).HasColumnType("date");
            NpgsqlPropertyBuilderExtensions.UseHiLo(modelBuilder.Entity<Voucher>().Property(v => v.Id), "vouchers");
        }
        modelBuilder.AddRowTables();
    }

    internal sealed class Ticket
    {
        public int Id { get; set; }
        public int RepId { get; set; }
        public string Title { get; set; } = "";
        public string? Notes { get; set; }
        public DateTime Day { get; set; } = DateTime.UtcNow.Date;
        public int? Number { get; set; }
        public long Size { get; set; }
    }

    internal sealed class Voucher
    {
        public int Id { get; set; }
        public int RepId { get; set; }
        public string Title { get; set; } = "";
    }

    /// <summary>A rep has at most one, because it has her id. Its key is an identity column all the same.</summary>
    internal sealed class Profile
    {
        public int Id { get; set; }
        public string Title { get; set; } = "";
    }

    internal sealed class Message
    {
        public int Id { get; set; }
        public string Text { get; set; } = "";
    }
}
