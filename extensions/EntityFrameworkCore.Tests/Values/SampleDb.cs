using System.Linq.Expressions;
using Hhs.EntityFrameworkCore.Tests.Mapping;
using Hhs.Hosting;

namespace Hhs.EntityFrameworkCore.Tests.Values;

/// <summary>One table with a column of each supported type. <see cref="ColumnTypes"/> has the parts that depend on the database.</summary>
internal sealed class SampleDb(DbContextOptions<SampleDb> options) : DbContext(options)
{
    public static void AddRows(HhsBuilder hhs) => hhs.AddRows<SampleDb, int>("samples", rows =>
    {
        rows.CompareEvery = TimeSpan.FromHours(1);
        rows.Table(db => db.Set<Sample>().Select(s => Row.For(s.Owner, s)), Columns).CanAdd(owner => new Sample { Owner = owner }).CanEdit(Columns);
    });

    protected override void ConfigureConventions(ModelConfigurationBuilder configurationBuilder)
    {
        if (Database.IsMySql()) MySqlModel.AddConversions(configurationBuilder);
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        var sample = modelBuilder.Entity<Sample>();
        sample.Property(s => s.Price).HasPrecision(7, 2);
        sample.Property(s => s.Quantity).HasDefaultValue(1);
        sample.Property(s => s.KindName).HasConversion<string>();
        sample.Property(s => s.Mail).HasConversion(mail => mail!.Text, text => new Mail(text));
        sample.Property(s => s.Converted).HasConversion(time => time!.Value.ToUniversalTime(), time => DateTime.SpecifyKind(time, DateTimeKind.Utc));
        ColumnTypes.Of(Database).Configure(modelBuilder, sample);
        modelBuilder.AddRowTables();
    }

    public static readonly Expression<Func<Sample, object?>> Columns = s => new
    {
        s.Text, s.Caseless, s.Padded, s.Json, s.Letter, s.Flag, s.Tiny, s.Small, s.Number, s.Big, s.Unsigned, s.Quantity, s.Amount, s.Price, s.Ratio,
        s.Narrow, s.Weight, s.Token, s.Bytes, s.Kind, s.KindName, s.Sides, s.Instant, s.Clock, s.Seconds, s.Birthday, s.Converted, s.Offset, s.Day,
        s.Time, s.Duration, s.Tags, s.Amounts, s.Mail,
    };
}

internal sealed class Sample
{
    public int Id { get; set; }
    public int Owner { get; set; }
    public string? Text { get; set; }
    public string? Caseless { get; set; }
    public string? Padded { get; set; }
    public string? Json { get; set; }
    public char? Letter { get; set; }
    public bool? Flag { get; set; }
    public byte? Tiny { get; set; }
    public short? Small { get; set; }
    public int? Number { get; set; }
    public long? Big { get; set; }
    public ulong? Unsigned { get; set; }
    public int Quantity { get; set; }
    public decimal? Amount { get; set; }
    public decimal? Price { get; set; }
    public double? Ratio { get; set; }
    public double? Narrow { get; set; }
    public float? Weight { get; set; }
    public Guid? Token { get; set; }
    public byte[]? Bytes { get; set; }
    public Kind? Kind { get; set; }
    public Kind? KindName { get; set; }
    public Sides? Sides { get; set; }
    public DateTime? Instant { get; set; }
    public DateTime? Clock { get; set; }
    public DateTime? Seconds { get; set; }
    public DateTime? Birthday { get; set; }
    public DateTime? Converted { get; set; }
    public DateTimeOffset? Offset { get; set; }
    public DateOnly? Day { get; set; }
    public TimeOnly? Time { get; set; }
    public TimeSpan? Duration { get; set; }
    public List<string>? Tags { get; set; }
    public decimal[]? Amounts { get; set; }
    public Mail? Mail { get; set; }
}
