using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Hhs.Actors.Journal;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;

namespace Hhs.Hosting.Tests.AppMessages;

/// <summary>Writes all that an app can read from a value as text, so that a test can compare the value with its copy.</summary>
internal static class PublicState
{
    public static string Of(object? value) => value switch
    {
        null or IJournal or DagVersion => "null",   // A store and a DagVersion are valid only in their process.
        DateTimeOffset time => $"{time:O}",
        string or IFormattable or bool or Literal or ContentHash or PublicKey => $"{value}",
        JsonElement element => element.ValueKind == JsonValueKind.Undefined ? "undefined" : element.GetRawText(),
        IReplicatedType type => type.TypeId,
        ITuple tuple => ListOf(Enumerable.Range(0, tuple.Length).Select(index => tuple[index])),
        IEnumerable items => ListOf(items.Cast<object?>()),
        AggregateException all => ListOf(all.InnerExceptions.Append(all.InnerException)),
        _ => value.GetType().Name + ListOf(PropertiesOf(value.GetType()).Select(property => $"{property.Name}: {Of(property.GetValue(value))}")),
    };

    /// <summary>Returns the public properties of a type. Of those that all exceptions have, it returns only the message.</summary>
    public static IEnumerable<PropertyInfo> PropertiesOf(Type type) => type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
        .Where(property => property.GetIndexParameters().Length == 0 && !property.PropertyType.IsByRefLike)
        .Where(property => property.DeclaringType != typeof(Exception) || property.Name == nameof(Exception.Message));

    private static string ListOf(IEnumerable<object?> items) => $"[{string.Join(", ", items.Select(Of))}]";
}
