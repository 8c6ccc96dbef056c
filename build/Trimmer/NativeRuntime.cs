using System.Text;

namespace Hhs.Trimmer;

/// <summary>Removes from .NET's native runtime what a page never uses: ICU, the time zones, the debugger's commands and hot reload.</summary>
/// <remarks>
/// Linking it anew would do the same, but needs the SDK's workload wasm-tools. Here all that stays keeps its number and its address.
/// The linker has kept the functions of each library together, and its data too. So the first and the last mark of a library enclose it.
/// </remarks>
internal static class NativeRuntime
{
    /// <summary>Usage: <c>dotnet Hhs.Trimmer.dll dotnet.native.wasm dotnet.native.js.symbols OUTPUT</c>.</summary>
    private static void Main(string[] args)
    {
        string[] names = [.. File.ReadLines(args[1]).Select(line => line.Split(':', 2)[1])];
        // The imported functions come first, and have no body.
        File.WriteAllBytes(args[2], Wasm.Rewrite(File.ReadAllBytes(args[0]), bodies => TrimCode(bodies, names[^bodies.Count..]), TrimData));
    }

    private static IEnumerable<byte[]> TrimCode(List<byte[]> bodies, string[] names)
    {
        HashSet<int> unused = [.. Between(names, "GlobalizationNative_"), .. Between(names, "icu::")];
        // The linker merges equal functions, so another library may use an empty destructor of ICU, or its copy of a C++ template.
        unused.RemoveWhere(index => bodies[index].Length <= SharedBytesMax || names[index].Contains("std::", StringComparison.Ordinal));
        unused.UnionWith([Array.IndexOf(names, "mono_process_dbg_packet"), Array.IndexOf(names, "hot_reload_apply_changes")]);
        return bodies.Select((body, index) => unused.Contains(index) ? Wasm.Trap : body);
    }

    // The marks are the names of ICU's classes, and the start of each time zone's file.
    private static IEnumerable<byte[]> TrimData(List<byte[]> segments)
    {
        string[] texts = [.. segments.Select(segment => Encoding.Latin1.GetString(segment))];
        HashSet<int> unused = [.. Between(texts, "N3icu"), .. Between(texts, "TZif")];
        return segments.Select((segment, index) => unused.Contains(index) ? Wasm.EmptySegment : segment);
    }

    private static IEnumerable<int> Between(string[] texts, string mark)
    {
        int start = Array.FindIndex(texts, HasMark) + 1, end = Array.FindLastIndex(texts, HasMark);
        string? foreign = OtherMarks.FirstOrDefault(other => texts[start..end].Any(text => text.Contains(other, StringComparison.Ordinal)));
        return foreign is null ? Enumerable.Range(start, end - start) : throw new InvalidDataException($"this runtime has {foreign} among {mark}");

        bool HasMark(string text) => text.Contains(mark, StringComparison.Ordinal);
    }

    private const int SharedBytesMax = 32;

    // Marks of Mono, .NET's own libraries, zlib, libc and libc++. The publish fails if a later runtime has another layout.
    private static readonly string[] OtherMarks = ["mono_", "SystemNative_", "CompressionNative_", "inflate", "printf_core", "No such device", "N10__cxxabi"];
}
