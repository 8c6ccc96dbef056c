namespace Hhs.Replicas;

/// <summary>A <see cref="TypedField"/> of a type whose names are case-sensitive, so that a stored <c>By</c> is never read as <c>by</c>.</summary>
internal sealed class ExactField(FieldStep[] steps, ValueKind kind, byte[][] listed, string zone) : TypedField(steps, kind, listed, zone, "exact ")
{
    protected override int Find(ReadOnlySpan<byte> json, string name, out ReadOnlySpan<byte> value)
    {
        value = ValueOf(json, MemberStart(name));
        return value.Length > 0 ? 1 : 0;
    }
}
