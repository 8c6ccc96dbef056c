using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>An item of a map or list in an <see cref="ItemForecast"/>.</summary>
/// <param name="Main">The value with which the item was added. Each edit repeats it.</param>
/// <param name="Value">The whole item.</param>
internal sealed record ForecastItem(Literal? Main, Literal Value)
{
    /// <summary>Returns the item that the first write of a key adds, or null if the write is no addition.</summary>
    public static ForecastItem? AddedBy(ItemWrite write)
    {
        if (write.Main is not { } main) return null;
        var item = new ForecastItem(main, main);
        return write.Properties.Count == 0 ? item : item.EditedBy(write);
    }

    /// <summary>Returns the item after a write, or null if the write is no edit of this item.</summary>
    public ForecastItem? EditedBy(ItemWrite write)
    {
        if (write.Main is not (null or Literal.Map or Literal.Boolean { Value: true })) return new(write.Main, write.Main);
        if (write.Properties.Count == 0 || !Equals(write.Main, Main)) return null;
        if ((Value is Literal.Boolean { Value: true } ? Literal.Map.Empty : Value) is not Literal.Map item) return null;
        foreach (var (name, (value, addition)) in write.Properties)
        {
            if (addition is null) item = value.Equals(ItemLayout.Absent) ? item.Without(name) : item.With(name, value);
            else if (ItemNumber.TryRead(item[name], out decimal number)) item = item.With(name, ItemNumber.ToLiteral(number + addition.Value.Amount));
            else return null;
        }
        return this with { Value = item };
    }
}
