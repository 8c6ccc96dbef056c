namespace Hhs.Trimmer;

/// <summary>Reads and writes the parts of a WebAssembly file. Source: WebAssembly Core Specification (2019), chapter 5.</summary>
internal sealed class Wasm(ArraySegment<byte> bytes)
{
    private ArraySegment<byte> _rest = bytes;

    /// <summary>Returns the file with other bodies of functions, and other data segments. Each segment includes its address.</summary>
    public static byte[] Rewrite(byte[] file, Func<List<byte[]>, IEnumerable<byte[]>> changeBodies, Func<List<byte[]>, IEnumerable<byte[]>> changeSegments)
    {
        var reader = new Wasm(file);
        List<byte> result = [.. reader.Take(HeaderBytes)];
        while (reader._rest.Count > 0)
        {
            byte id = reader.Take(1)[0];
            var section = new Wasm(reader.ReadBlock());
            result.Add(id);
            result.AddRange(Block(id switch
            {
                CodeSection => List([.. changeBodies(section.ReadList(section.ReadBlock)).Select(Block)]),
                DataSection => List([.. changeSegments(section.ReadList(section.ReadSegment))]),
                _ => [.. section._rest],
            }));
        }
        return [.. result];
    }

    private static byte[] List(byte[][] items) => [.. Number(items.Length), .. items.SelectMany(item => item)];

    private static byte[] Block(byte[] content) => [.. Number(content.Length), .. content];

    // LEB128
    private static byte[] Number(int number) => number < 0x80 ? [(byte)number] : [(byte)(number | 0x80), .. Number(number >> 7)];

    private int ReadNumber() => Take(1)[0] is var low && low < 0x80 ? low : low & 0x7f | ReadNumber() << 7;

    private List<byte[]> ReadList(Func<byte[]> read) => [.. Enumerable.Range(0, ReadNumber()).Select(_ => read())];

    private byte[] ReadBlock() => Take(ReadNumber());

    private byte[] ReadSegment()
    {
        var start = _rest;
        if (Take(2) is not [0, I32Const]) throw new InvalidDataException("a data segment has no constant address");
        ReadNumber();
        Take(1);
        ReadBlock();
        return [.. start[..^_rest.Count]];
    }

    private byte[] Take(int count)
    {
        var taken = _rest[..count];
        _rest = _rest[count..];
        return [.. taken];
    }

    /// <summary>The body of a function that stops the runtime.</summary>
    public static byte[] Trap => [0, Unreachable, End];

    public static byte[] EmptySegment => [0, I32Const, 0, End, 0];

    private const int HeaderBytes = 8;
    private const byte CodeSection = 10, DataSection = 11, Unreachable = 0, End = 0x0b, I32Const = 0x41;
}
