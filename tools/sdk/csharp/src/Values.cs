using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Waggle;

/// <summary>A string or an unsigned integer; both convert to it. The node returns every id as a string.</summary>
[JsonConverter(typeof(Converter))]
public readonly record struct PointId
{
    private readonly string? _text;
    private readonly ulong? _number;

    public PointId(string text) => _text = text;

    public PointId(ulong number) => _number = number;

    public static implicit operator PointId(string text) => new(text);

    public static implicit operator PointId(ulong number) => new(number);

    public override string ToString() => _number?.ToString(CultureInfo.InvariantCulture) ?? _text ?? "";

    internal sealed class Converter : JsonConverter<PointId>
    {
        public override PointId Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.TokenType == JsonTokenType.Number ? new(reader.GetUInt64()) : new(reader.GetString() ?? "");

        public override void Write(Utf8JsonWriter writer, PointId value, JsonSerializerOptions options)
        {
            if (value._number is { } number)
            {
                writer.WriteNumberValue(number);
            }
            else
            {
                writer.WriteStringValue(Wire.Exact(value.ToString()));
            }
        }
    }
}

/// <summary>A dense vector, a multivector or a sparse vector. An array of floats converts to it.</summary>
[JsonConverter(typeof(Converter))]
public abstract record VectorData
{
    private protected VectorData()
    {
    }

    public static implicit operator VectorData(float[] values) => new DenseVector(values);

    public static implicit operator VectorData(ReadOnlyMemory<float> values) => new DenseVector(values.ToArray());

    internal sealed class Converter : JsonConverter<VectorData>
    {
        public override VectorData? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            if (reader.TokenType == JsonTokenType.StartObject)
            {
                return JsonSerializer.Deserialize<SparseVector>(ref reader, options);
            }
            var ahead = reader;
            return ahead.Read() && ahead.TokenType == JsonTokenType.StartArray
                ? new MultiVector(JsonSerializer.Deserialize<float[][]>(ref reader, options)!)
                : new DenseVector(JsonSerializer.Deserialize<float[]>(ref reader, options)!);
        }

        public override void Write(Utf8JsonWriter writer, VectorData value, JsonSerializerOptions options)
        {
            object shape = value switch
            {
                DenseVector dense => dense.Values,
                MultiVector multi => multi.Rows,
                _ => value,
            };
            JsonSerializer.Serialize(writer, shape, options);
        }
    }
}

public sealed record DenseVector(float[] Values) : VectorData;

public sealed record MultiVector(float[][] Rows) : VectorData;

public sealed record SparseVector(uint[] Indices, float[] Values) : VectorData;
