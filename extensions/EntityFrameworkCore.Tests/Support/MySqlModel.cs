using System.Text.Json;
using Hhs.EntityFrameworkCore.Tests.Mapping;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage.ValueConversion;

namespace Hhs.EntityFrameworkCore.Tests;

/// <summary>The settings that an app's model needs for <c>MySql.EntityFrameworkCore</c>, with or without the package.</summary>
internal static class MySqlModel
{
    public static bool IsMySql(this DatabaseFacade database) => database.ProviderName == "MySql.EntityFrameworkCore";

    /// <summary>Converts the types that the provider cannot map or read.</summary>
    public static void AddConversions(ModelConfigurationBuilder conventions)
    {
        conventions.Properties<DateOnly>().HaveConversion<DayConverter>().HaveColumnType("date");
        conventions.Properties<TimeOnly>().HaveConversion<TimeConverter>();
        conventions.Properties<List<string>>().HaveConversion<ListConverter<List<string>>, ListComparer<List<string>, string>>();
        conventions.Properties<decimal[]>().HaveConversion<ListConverter<decimal[]>, ListComparer<decimal[], decimal>>();
        conventions.Properties<Kind[]>().HaveConversion<ListConverter<Kind[]>, ListComparer<Kind[], Kind>>();
    }

    private static string ToJson<T>(T value) => JsonSerializer.Serialize(value);

    private static T FromJson<T>(string json) => JsonSerializer.Deserialize<T>(json)!;

    private sealed class DayConverter() : ValueConverter<DateOnly, DateTime>(day => day.ToDateTime(TimeOnly.MinValue), time => DateOnly.FromDateTime(time));

    private sealed class TimeConverter() : ValueConverter<TimeOnly, TimeSpan>(time => time.ToTimeSpan(), span => TimeOnly.FromTimeSpan(span));

    private sealed class ListConverter<TList>() : ValueConverter<TList, string>(list => ToJson(list), json => FromJson<TList>(json));

    private sealed class ListComparer<TList, T>() : ValueComparer<TList>(
        (left, right) => left == null || right == null ? ReferenceEquals(left, right) : left.SequenceEqual(right),
        list => list.Count(),
        list => FromJson<TList>(ToJson(list))) where TList : class, IEnumerable<T>;
}
